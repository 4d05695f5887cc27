import { readFileSync } from 'node:fs'
import { Ajv2020 } from 'ajv/dist/2020.js'
import addFormats from 'ajv-formats'
import { parse } from 'yaml'

/** The name of a schema under components.schemas. */
export type SchemaName =
  | 'serverEvaluationSuccess'
  | 'evaluationFailure'
  | 'flagNotFound'
  | 'bulkEvaluationSuccess'
  | 'bulkEvaluationFailure'
  | 'sseEvent'
  | 'sseEventData'

/**
 * Validates responses against `openapi.yaml` of OFREP 0.3. The published document rejects ordinary responses, so three
 * changes apply. The `oneOf` of values becomes `anyOf`, because an integer is also a float and the schema for objects
 * accepts every value. `DEFAULT` is a valid reason. FLAG_NOT_FOUND is a valid error in a bulk response. Returns a
 * description of the errors, or ''.
 */
export function createOfrepValidator(): (name: SchemaName, response: unknown) => string {
  const document = parse(readFileSync(new URL('ofrep/openapi.yaml', import.meta.url), 'utf8')) as OpenApi
  const { evaluationSuccess, evaluationFailure } = document.components.schemas
  const [properties, values] = evaluationSuccess.allOf
  properties.properties.reason.enum.push('DEFAULT')
  evaluationSuccess.allOf[1] = { anyOf: values.oneOf }
  evaluationFailure.properties.errorCode.enum.push('FLAG_NOT_FOUND')
  const ajv = new Ajv2020({ strict: false, allErrors: true })
  addFormats.default(ajv)
  ajv.addSchema(document, 'ofrep')
  return (name, response) => {
    const validate = ajv.getSchema(`ofrep#/components/schemas/${name}`)
    if (!validate) throw new Error(`openapi.yaml has no schema ${name}`)
    return validate(response) ? '' : ajv.errorsText(validate.errors)
  }
}

interface OpenApi {
  readonly components: {
    readonly schemas: {
      readonly evaluationSuccess: {
        readonly allOf: [
          { readonly properties: { readonly reason: { readonly enum: string[] } } },
          { oneOf?: object[]; anyOf?: object[] },
        ]
      }
      readonly evaluationFailure: { readonly properties: { readonly errorCode: { readonly enum: string[] } } }
    }
  }
}
