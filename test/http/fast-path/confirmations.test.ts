import { expect, test } from 'vitest'
import { noticeConfirmations } from '../../../src/http/fast-path/confirmations.ts'

function request(text: string, key = 'a'): string {
  const body = `{"confirm":"${text}"}`
  return `POST /stream? HTTP/1.1\r\nx-api-key: ${key}\r\ncontent-length: ${body.length}\r\n\r\n${body}`
}

function start() {
  const counted: string[] = []
  const notice = noticeConfirmations({ answer: (text) => !counted.includes(text) && counted.push(text) > 0 })
  return { counted, notice: (text: string) => notice(Buffer.from(text)) }
}

test('counted confirmations with equal headers share one request, which has none of their texts', () => {
  const { counted, notice } = start()
  const [first, second] = [notice(request('11:5')), notice(request('12:6'))]
  expect(counted).toEqual(['11:5', '12:6'])
  expect(second).toBe(first)
  expect(String(first)).toBe(request('0000'))
})

test('a confirmation keeps its own key and length', () => {
  const { notice } = start()
  const later = [request('11:5'), request('12:5', 'b'), request('13:55', 'b')].map(notice)
  expect(later.map(String)).toEqual([request('0000'), request('0000', 'b'), request('00000', 'b')])
})

test('repeated confirmations, malformed ones and other requests do not wait', () => {
  const { counted, notice } = start()
  notice(request('11:5'))
  const others = [request('11:5'), request('12:5"x'), request('12:5').replace('/stream', '/flags')]
  expect(others.map(notice)).toEqual([undefined, undefined, undefined])
  expect(counted).toEqual(['11:5'])
})
