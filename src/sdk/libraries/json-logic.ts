export { jsonLogic as library } from '../../evaluation/compile/vendors/json-logic.ts'
