const request =
  /\b(?:GET|POST|PUT|PATCH|DELETE) (?:\/|or\b|with\b)|\b(?:propose|skipInvalid)=true|\bIf-(?:None-)?Match\b/

/**
 * Removes advice about requests from the message of a node, for people who use the page or the command line: sentences
 * and parentheses that name a route, a parameter or a header.
 */
export function withoutRequestAdvice(detail: string): string {
  const parts = detail.split(/(?= \()|(?<=\))/).filter((part) => !part.startsWith(' (') || !request.test(part))
  const sentences = parts.join('').split(/(?<=\.) /)
  return sentences.filter((sentence) => !request.test(sentence)).join(' ') || detail
}
