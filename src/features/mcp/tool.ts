import { z } from 'zod'
import type { AgentApi } from './api.ts'
import type { PlannedWrite } from './confirmation.ts'

interface Described<Shape extends z.ZodRawShape> {
  readonly name: string
  readonly title: string
  readonly description: string
  readonly input: z.ZodObject<Shape>
}

/** A tool that changes nothing. */
export interface ReadingTool<Shape extends z.ZodRawShape = z.ZodRawShape> extends Described<Shape> {
  /** The property of the result that can be shortened. */
  readonly list?: string
  read(input: z.infer<z.ZodObject<Shape>>, api: AgentApi): Promise<object>
}

/** A tool that changes a flag. It only prepares the request, which the user confirms (confirmation.ts). */
export interface WritingTool<Shape extends z.ZodRawShape = z.ZodRawShape> extends Described<Shape> {
  /** True if the tool only adds data. */
  readonly adds?: true
  plan(input: z.infer<z.ZodObject<Shape>>, api: AgentApi): Promise<PlannedWrite>
}

export type Tool = ReadingTool | WritingTool

/** Infers the type of the input from the schema. */
export function defineReadingTool<Shape extends z.ZodRawShape>(tool: ReadingTool<Shape>): Tool {
  return tool as unknown as Tool
}

export function defineWritingTool<Shape extends z.ZodRawShape>(tool: WritingTool<Shape>): Tool {
  return tool as unknown as Tool
}

export const key = z.string().describe('Flag key')
export const namespace = z.string().optional()
export const environment = z
  .string()
  .optional()
  .describe('Required for changes if the cluster has declared environments')
export const version = z.string().optional().describe('From get_flag. Always pass it when turning a flag on')
export const reason = z.string().describe('Reason, shown in the history')
/** A merge patch (RFC 7396) of a flag or of its settings in one environment. */
export const patch = z.looseObject({})
