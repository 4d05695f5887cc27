import { expect, test } from 'vitest'
import { AbsenceTracker } from '../../src/replica/absence-tracker.ts'
import { countersProfile, lanProfile } from '../../src/replica/gossip/gossip-profile.ts'
import { noNotes } from '../../src/replica/ports.ts'

const hourMs = 3_600_000
const dayMs = 24 * hourMs
const retentionMs = 30 * dayMs
const left = 1_000 * dayMs
const present = 0
const newcomer = -1

/** The machine was up for a while before the node started. */
const at = (wallMs: number, upMs = 0) => ({ wallMs, monotonicMs: 40 * dayMs + upMs })

/** Creates a node that last agreed with the mesh at `left` and starts `awayMs` later. */
function returningAfter(awayMs: number): AbsenceTracker {
  const absences = new AbsenceTracker(retentionMs, lanProfile.noteMs)
  absences.start(at(left + awayMs), left)
  return absences
}

test.each([
  ['two hours short of the retention', retentionMs - 2 * hourMs, false],
  ['longer than that', retentionMs - 2 * hourMs + 1, true],
])('who was away for %s is absent from the mesh: %s ms, %s', (_, awayMs, isAbsent) => {
  const absences = returningAfter(awayMs)
  expect([absences.isDecided, absences.isAbsent, absences.absentSinceWallMs]).toEqual([false, true, left])
  absences.onContact(at(left + awayMs), 'a', left + awayMs)
  expect([absences.isDecided, absences.isAbsent]).toEqual([true, isAbsent])
  expect(absences.absentSinceWallMs).toBe(isAbsent ? left : present)
})

test('clocks that contradict each other leave it open, until most agree or an hour has passed', () => {
  const away = left + 2 * retentionMs
  const outvoted = returningAfter(2 * retentionMs)
  outvoted.onContact(at(away), 'a', left + dayMs)
  expect(outvoted.isDecided).toBe(false)
  outvoted.onContact(at(away), 'b', left + dayMs)
  expect([outvoted.isDecided, outvoted.isAbsent]).toEqual([true, false])

  const patient = returningAfter(2 * retentionMs)
  patient.onContact(at(away, hourMs), 'a', left + dayMs)
  expect(patient.isDecided).toBe(false)
  patient.onContact(at(away, hourMs + 1), 'a', left + dayMs)
  expect([patient.isDecided, patient.isAbsent]).toEqual([true, false])
})

test('a newcomer is one until it has met somebody present, or was up for the retention', () => {
  const absences = new AbsenceTracker(retentionMs, lanProfile.noteMs)
  absences.start(at(left), 0)
  expect([absences.absentSinceWallMs, absences.isDecided, absences.isAbsent]).toEqual([newcomer, true, false])
  absences.onSynced(at(left), newcomer)
  expect(absences.lastAgreementWallMs).toBe(0)
  absences.onContact(at(left, retentionMs), 'a', left)
  expect(absences.absentSinceWallMs).toBe(newcomer)
  absences.onContact(at(left, retentionMs + 1), 'a', left)
  expect(absences.absentSinceWallMs).toBe(present)

  const joining = new AbsenceTracker(retentionMs, lanProfile.noteMs)
  joining.start(at(left), 0)
  joining.onSynced(at(left + 5.5), present)
  expect([joining.absentSinceWallMs, joining.lastAgreementWallMs]).toEqual([present, left + 5])
})

test('a newcomer who meets an absent node shares its past', () => {
  const absences = new AbsenceTracker(retentionMs, lanProfile.noteMs)
  absences.start(at(left), 0)
  absences.onSynced(at(left), 77)
  expect([absences.absentSinceWallMs, absences.lastAgreementWallMs, absences.isAbsent]).toEqual([77, 77, true])
})

test('an absent node returns to who is present, or left a whole retention later, and merges with all others', () => {
  const absences = returningAfter(2 * retentionMs)
  const graceMs = retentionMs - 2 * hourMs
  const responses = [present, newcomer, left, left + graceMs, left + graceMs + 1].map((since) =>
    absences.mustReturnTo(since),
  )
  expect(responses).toEqual([true, false, false, false, true])
  absences.onSynced(at(left), left + graceMs)
  expect(absences.absentSinceWallMs).toBe(left)
  absences.onSynced(at(left + 9), present)
  expect([absences.isAbsent, absences.lastAgreementWallMs]).toEqual([false, left + 9])
  expect(absences.mustReturnTo(present)).toBe(false)
})

test('an agreement is noted once an hour, 5 minutes after the last stored change, and never while absent', () => {
  const absences = new AbsenceTracker(retentionMs, lanProfile.noteMs)
  absences.start(at(left), 0)
  let noted = noNotes
  const store = () => {
    noted = { ...noNotes, lastContactWallMs: absences.lastAgreementWallMs }
  }
  const notedAt = (upMs: number) => {
    const isDue = absences.onAgreement(at(left + upMs, upMs), noted)
    if (isDue) store()
    return isDue
  }
  expect([notedAt(0), notedAt(hourMs - 1), notedAt(hourMs)]).toEqual([true, false, true])
  absences.onChanged()
  expect([notedAt(hourMs + 299_999), notedAt(hourMs + 300_000), notedAt(hourMs + 310_000)]).toEqual([
    false,
    true,
    false,
  ])
  expect(absences.lastAgreementWallMs).toBe(left + hourMs + 310_000)
  // Each stored change contains the last agreement.
  for (let minute = 0; minute < 60; minute++) {
    expect(notedAt(hourMs + 310_000 + minute * 60_000)).toBe(false)
    absences.onChanged()
    store()
  }

  const absent = returningAfter(2 * retentionMs)
  expect(absent.onAgreement(at(left + 2 * retentionMs), noNotes)).toBe(false)
  expect(absent.lastAgreementWallMs).toBe(left)
})

test('counts of evaluations, saved every 5 minutes, need no other saves', () => {
  const absences = new AbsenceTracker(retentionMs, countersProfile.noteMs)
  absences.start(at(left), 0)
  let lastContactWallMs = 0
  for (let minute = 0; minute < 180; minute++) {
    const isDue = absences.onAgreement(at(left + minute * 60_000, minute * 60_000), { ...noNotes, lastContactWallMs })
    expect(isDue).toBe(minute === 0)
    absences.onChanged()
    // The save begins before the agreement of its minute.
    if (minute % 5 === 0) lastContactWallMs = absences.lastAgreementWallMs - (minute === 0 ? 0 : 60_000)
  }
})

test('a running node without peers for the retention time is absent, unless most clocks contradict its own', () => {
  const running = () => {
    const absences = returningAfter(hourMs)
    absences.onContact(at(left + hourMs), 'a', left + hourMs)
    expect(absences.absentSinceWallMs).toBe(present)
    return absences
  }
  const later = left + 40 * dayMs
  const isolated = running()
  isolated.notice(at(later))
  expect(isolated.isAbsent).toBe(true)
  isolated.onContact(at(later), 'a', later)
  expect([isolated.isDecided, isolated.absentSinceWallMs]).toEqual([true, left])

  const ahead = running()
  for (const peer of ['a', 'b', 'a']) ahead.onContact(at(later), peer, left + 2 * hourMs)
  expect([ahead.isDecided, ahead.isAbsent]).toEqual([true, false])
})
