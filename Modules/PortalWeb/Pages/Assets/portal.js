// Pages work without this. With it a form answers while one types, and a page notices what it waits for.

const read = async (address, options) => {
  const answer = await fetch(address, options)
  return answer.ok ? new DOMParser().parseFromString(await answer.text(), "text/html") : null
}

for (const form of document.querySelectorAll("form[data-check]")) {
  let timer, count = 0
  form.addEventListener("input", () => {
    clearTimeout(timer)
    const mine = ++count
    timer = setTimeout(async () => {
      const body = new URLSearchParams(new FormData(form))
      body.set("preview", "1")
      const page = await read(form.action, { method: "POST", body })
      // An answer to what has been changed since is of no use.
      if (!page || mine !== count) return
      for (const part of form.querySelectorAll("[data-live]")) {
        const fresh = page.getElementById(part.id)
        if (fresh && fresh.innerHTML !== part.innerHTML) part.replaceChildren(...fresh.childNodes)
      }
      for (const field of form.querySelectorAll("input, select, textarea")) {
        field.ariaInvalid = page.getElementById(field.id)?.ariaInvalid ?? null
      }
    }, 300)
  })
}

const follow = async () => {
  const part = document.querySelector("[data-follow]")
  if (!part) return
  const fresh = (await read(part.dataset.follow).catch(() => null))?.getElementById(part.id)
  if (fresh && !fresh.dataset.follow) {
    part.className = fresh.className
    part.replaceChildren(...fresh.childNodes)
    delete part.dataset.follow
  } else {
    setTimeout(follow, 1500)
  }
}
follow()

// Puts a button before each block of code, and after each element with `data-copy`. Scripts call it for what they insert.
const addCopyButtons = root => {
  for (const source of root.querySelectorAll("pre.code, [data-copy]")) {
    const button = document.createElement("button")
    const isBlock = source.matches("pre")
    button.type = "button"
    button.className = isBlock ? "plain copy" : "link copy"
    button.textContent = "Copy"
    button.addEventListener("click", async () => {
      // Browsers offer the clipboard only to pages that came by TLS or from this machine.
      if (navigator.clipboard) {
        await navigator.clipboard.writeText(source.dataset.copy || source.textContent)
      } else {
        getSelection().selectAllChildren(source)
        document.execCommand("copy")
      }
      button.textContent = "Copied"
      setTimeout(() => { button.textContent = "Copy" }, 2000)
    })
    if (isBlock) source.tabIndex = 0
    source[isBlock ? "before" : "after"](button)
  }
}
addCopyButtons(document)

// Keeps an element with `data-refresh` up to date. It holds still while the user types or selects text in it.
const refresh = (part, shown) => setTimeout(async () => {
  const isInUse = () => part.querySelector(":focus-visible") || (!getSelection().isCollapsed && getSelection().containsNode(part, true))
  if (document.hidden || isInUse()) return refresh(part, shown)
  const fresh = (await read(part.dataset.refresh).catch(() => null))?.getElementById(part.id)
  part.classList.toggle("stale", !fresh)
  if (!fresh || isInUse()) return refresh(part, shown)
  const html = fresh.innerHTML
  if (html !== shown) {
    const name = details => details.id || details.querySelector("summary").textContent
    const open = new Set([...part.querySelectorAll("details[open]")].map(name))
    part.replaceChildren(...fresh.childNodes)
    for (const details of part.querySelectorAll("details")) details.open ||= open.has(name(details))
    addCopyButtons(part)
  }
  if (!fresh.dataset.refresh) return delete part.dataset.refresh
  Object.assign(part.dataset, fresh.dataset)
  refresh(part, html)
}, 1000 * (part.dataset.seconds ?? 5))
for (const part of document.querySelectorAll("[data-refresh]")) refresh(part)
