// @module-tag heavy

import { expect, test } from 'vitest'
import { adminKey } from '../../http/access-keys.ts'
import { createPeopleTestbed } from '../../http/signed-in.ts'
import { openPage } from './open-page.ts'

const split = (on: number) => ({
  rollout: {
    weights: [
      { variation: 'on', weight: on * 100 },
      { variation: 'off', weight: 10_000 - on * 100 },
    ],
  },
})

test('support finds the flag behind a complaint, its reason and the difference to another environment', async () => {
  const node = await createPeopleTestbed()
  const create = (flag: object) => node.as(adminKey, 'POST', '/flags', flag)
  await node.as(adminKey, 'POST', '/segments', { key: 'testers', included: ['customer-7'] })
  const rules = [{ if: { segment: 'testers' }, serve: { variation: 'on' } }]
  const production = { enabled: true, fallthrough: { variation: 'off' } }
  await create({ key: 'wallet', enabled: true, environments: { production } })
  await create({ key: 'checkout', enabled: true, environments: { production: { ...production, rules } } })
  await create({
    key: 'search',
    enabled: true,
    fallthrough: split(0),
    environments: { production: { enabled: false } },
  })
  const page = await openPage(node, '/ui/user?env=production', node.session('ada'))
  await page.text(/Another time…default/)
  await page.enter('User key', 'customer-7')
  await page.enter('Compare with', '/default')
  await page.click('Show flags')
  await page.text('3 flags in production1 different from defaultin segment testers')
  // The flag that differs is the first.
  await page.text(/Actions ?wallet ?off ?Same for everyone ?on ?Explain ?checkout ?on ?Rule 1: in segment testers/)
  await page.text(/search ?off ?Flag is off ?off/)
  await page.click('Explain wallet')
  // The Playground evaluates the same user without a click.
  await page.text(/customer-7 gets the variation off/)
  expect(page.buttons()).toContain('Evaluate')
})

test('a link names the user, and the search finds any user key', async () => {
  const node = await createPeopleTestbed()
  await node.as(adminKey, 'POST', '/flags', { key: 'checkout', enabled: true, fallthrough: split(10) })
  const page = await openPage(node, '/ui/user?user=customer-7', node.session('ada'))
  await page.text(
    /checkout ?(on|off) ?(In|Not in) the first 10% ?new flag|checkout ?off ?Not in the first 10% ?new flag/,
  )
  await page.click(/^Search/)
  await page.enter('Search', 'customer-8')
  await page.click(/^customer-8 ?show this user's flags$/)
  await page.text(/1 flag in default/)
  expect(location.search).toContain('user=customer-8')
})

test("a user's variation comes with its value", async () => {
  const node = await createPeopleTestbed()
  const settings = { variations: { small: 10, large: 50 }, fallthrough: { variation: 'large' } }
  await node.as(adminKey, 'POST', '/flags', { key: 'limit', type: 'number', enabled: true, ...settings })
  const page = await openPage(node, '/ui/user?user=customer-7', node.session('ada'))
  await page.text(/limit ?large 50/)
})
