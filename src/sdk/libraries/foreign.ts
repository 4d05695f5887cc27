export { vendorRules as library } from '../../evaluation/compile/vendors/vendor-rules.ts'
