import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { PatientRequests, patientMsMax } from '../../../src/http/transport/patient-requests.ts'

test('patient requests are processed in order, even if more of them arrive without a pause', async () => {
  const patient = new PatientRequests()
  const processed: number[] = []
  const deadlineMs = performance.now() + 30 * patientMsMax
  let added = 0
  while (processed.length === 0 && performance.now() < deadlineMs) {
    const number = added++
    patient.add(() => processed.push(number))
    await setImmediate()
  }
  expect(processed.length).toBeGreaterThan(0)
  await expect.poll(() => processed.length).toBe(added)
  expect(processed.every((number, i) => number === i)).toBe(true)
})
