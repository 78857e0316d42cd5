// Keeps each element with `data-refresh` up to date: see `Refreshing`.

const backOffSecondsMax = 60
const answerSecondsMax = 30

// Two nodes with the same key stand for the same thing. Forms and <details> hold what the user has done in them.
const patchKey = node => [
  node.nodeName,
  node.getAttribute?.("id"),
  node.nodeName === "FORM" && identify(node),
  node.nodeName === "DETAILS" && !node.id && node.querySelector("summary")?.textContent,
].join()

const patchAttributes = (shown, fresh) => {
  for (const name of shown.getAttributeNames()) {
    if (!fresh.hasAttribute(name) && name !== "open") shown.removeAttribute(name)
  }
  for (const { name, value } of fresh.attributes) {
    if (shown.getAttribute(name) !== value && name !== "open") shown.setAttribute(name, value)
  }
}

// Changes only what differs, so that focus, scroll positions, hover and animations go on.
const patch = (shown, fresh) => {
  if (shown.isEqualNode(fresh)) return
  if (shown.nodeType !== Node.ELEMENT_NODE) {
    shown.nodeValue = fresh.nodeValue
    return
  }
  patchAttributes(shown, fresh)
  const candidates = Map.groupBy(shown.childNodes, patchKey)
  const pairs = [...fresh.childNodes].map(node => [candidates.get(patchKey(node))?.shift(), node])
  for (const surplus of [...candidates.values()].flat()) surplus.remove()
  let position = shown.firstChild
  for (const [kept, node] of pairs) {
    if (kept) patch(kept, node)
    if (kept && kept === position) position = position.nextSibling
    else if (kept && shown.moveBefore) shown.moveBefore(kept, position)
    else shown.insertBefore(kept ?? node, position)
  }
}

// A part holds still while the user is in one of its forms, or has typed or selected text in it.
const isInUse = part => part.querySelector("form :focus-visible")
  || [...part.querySelectorAll("input, textarea")].some(field => field.value !== field.defaultValue && !isTicked(field))
  || (!getSelection().isCollapsed && getSelection().containsNode(part, true))

const isResting = () => document.hidden || document.querySelector("[data-pause]:checked")
const nextEvent = (...types) => new Promise(resolve => {
  const done = new AbortController()
  const listener = () => resolve(done.abort())
  for (const type of types) document.addEventListener(type, listener, { signal: done.signal })
})

// One note speaks for all parts of the page.
const showStaleness = (sentence, action) => {
  if (document.getElementById("staleness")?.firstChild.data === `${sentence} `) return
  document.getElementById("staleness")?.remove()
  const note = Object.assign(document.createElement("p"), { id: "staleness", className: "callout", role: "status" })
  const link = Object.assign(document.createElement("a"), { href: location.pathname + location.search, text: action })
  note.dataset.tone = "warning"
  note.append(`${sentence} `, link)
  document.querySelector("main").append(note)
}

const fetchPart = async part => {
  try {
    const options = { headers: { "Refresh-Part": part.id }, signal: AbortSignal.timeout(1000 * answerSecondsMax) }
    const answer = await fetch(part.dataset.refresh, options)
    const page = answer.ok ? new DOMParser().parseFromString(await answer.text(), "text/html") : null
    return { fresh: page?.getElementById(part.id), isSignedOut: answer.status === 401 }
  } catch {
    return {}
  }
}

const followedParts = new WeakSet()

const follow = async part => {
  let failureCount = 0
  let freshAt = new Date()
  while (part.isConnected && part.dataset.refresh) {
    const seconds = Number(part.dataset.seconds ?? 5)
    const delay = Math.max(seconds, Math.min(seconds * 2 ** failureCount, backOffSecondsMax))
    await new Promise(resolve => setTimeout(resolve, 1000 * delay))
    while (isResting()) await nextEvent("visibilitychange", "change")
    if (!part.isConnected || isInUse(part)) continue
    const { fresh, isSignedOut } = await fetchPart(part)
    part.classList.toggle("stale", !fresh)
    if (isSignedOut) return showStaleness("Your session has ended, so this page is no longer updated.", "Sign in")
    if (!fresh) {
      failureCount += 1
      showStaleness(`This page could not be refreshed. It shows the data of ${freshAt.toISOString().slice(11, 19)} UTC.`, "Reload")
      continue
    }
    failureCount = 0
    if (!document.querySelector(".stale")) document.getElementById("staleness")?.remove()
    if (isInUse(part)) continue
    freshAt = new Date()
    addCopyButtons(fresh)
    patch(part, fresh)
    followParts(part)
    part.dispatchEvent(new Event("refreshed", { bubbles: true }))
  }
  followedParts.delete(part)
}

// Scripts call it for what they insert.
const followParts = root => {
  for (const part of root.querySelectorAll("[data-refresh]")) {
    if (followedParts.has(part)) continue
    followedParts.add(part)
    follow(part)
  }
}
followParts(document)
