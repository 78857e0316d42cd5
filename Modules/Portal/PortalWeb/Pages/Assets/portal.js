// Pages work without this. With it a form answers while one types and keeps what was typed.

const read = async (address, options) => {
  const answer = await fetch(address, options)
  return answer.ok ? new DOMParser().parseFromString(await answer.text(), "text/html") : null
}

const createElement = (tag, properties, ...children) => {
  const element = Object.assign(document.createElement(tag), properties)
  element.append(...children)
  return element
}

// The most bytes that the portal takes in a request.
const formBytesMax = 64 * 1024
const person = document.querySelector("header .me")?.textContent
const typedFields = form => [...form.elements].filter(field =>
  field.name && field.matches("textarea, select, input:not([type=hidden], [type=password])"))
// Tells the forms of a page apart. Rows of a list may have one action, and differ in their hidden fields.
const identify = form => JSON.stringify([
  form.getAttribute("action"), ...[...form.querySelectorAll("[type=hidden]:not([name=csrf])")].map(field => field.value)])
const isTicked = field => ["checkbox", "radio"].includes(field.type)

// Shows an error below a field, or else at the top of its form.
const complain = (form, field, problem) => {
  for (let details = form.closest("details"); details; details = details.parentElement.closest("details")) details.open = true
  const help = field && document.getElementById(`${field.id}-help`)
  if (help) {
    problem.className = "wrong"
    help.replaceChildren(problem)
    field.ariaInvalid = "true"
  } else {
    form.prepend(problem)
  }
  field?.focus()
  problem.scrollIntoView({ block: "center" })
}

// A form is sent once, and not at all if it is too long. The tab keeps what was typed until the next page has loaded.
document.addEventListener("submit", event => {
  const form = event.target
  if (form.method !== "post" || event.defaultPrevented) return
  if (form.ariaBusy) return event.preventDefault()
  const fields = typedFields(form)
  const bytesMax = Number(form.dataset.bytesMax ?? formBytesMax)
  if (new URLSearchParams(new FormData(form)).toString().length > bytesMax) {
    const longest = fields.reduce((one, other) => other.value.length > one.value.length ? other : one)
    const problem = Object.assign(document.createElement("span"), { role: "alert" })
    problem.textContent = `This is too long: it has ${longest.value.length.toLocaleString("en")} characters, and a form holds up to ${bytesMax / 1024} kB.`
    complain(form, longest, problem)
    return event.preventDefault()
  }
  form.ariaBusy = "true"
  // The user may stop the browser, or come back to this page.
  setTimeout(() => { form.ariaBusy = null }, 3000)
  if (!person) return
  const values = fields.filter(field => !isTicked(field) || field.checked).map(field => [field.name, field.value])
  sessionStorage.setItem("draft", JSON.stringify({ person, form: identify(form), action: form.getAttribute("action"), values }))
})

// The portal shows a setback on the page of a form that it has not carried out.
const restoreDraft = () => {
  const draft = JSON.parse(sessionStorage.getItem("draft"))
  sessionStorage.removeItem("draft")
  const setback = document.getElementById("setback")
  if (!setback || draft?.person !== person) return
  const alike = [...document.forms].filter(form => form.method === "post" && form.getAttribute("action") === draft.action)
  const form = alike.length === 1 ? alike[0] : alike.find(form => identify(form) === draft.form)
  if (!form || !typedFields(form).length) return
  for (const field of typedFields(form)) {
    const values = draft.values.filter(([name]) => name === field.name).map(([, value]) => value)
    if (isTicked(field)) field.checked = values.includes(field.value)
    else if (values.length) field.value = values[0]
  }
  complain(form, form.querySelector(`[name="${CSS.escape(setback.dataset.field ?? "")}"]:not([type=hidden])`), setback)
}
// The draft outlasts the pages of a sign-in.
if (person) restoreDraft()

for (const form of document.querySelectorAll("form[data-check]")) {
  let timer, count = 0
  form.addEventListener("input", () => {
    clearTimeout(timer)
    const mine = ++count
    timer = setTimeout(async () => {
      const body = new URLSearchParams(new FormData(form))
      body.set("preview", "1")
      const page = await read(form.getAttribute("action"), { method: "POST", body }).catch(() => null)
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

// Puts a button before each block of code, and after each element with `data-copy`. Scripts call it for what they insert.
const addCopyButtons = root => {
  for (const source of root.querySelectorAll("pre.code, [data-copy]")) {
    const button = document.createElement("button")
    const isBlock = source.matches("pre")
    button.type = "button"
    button.className = isBlock ? "plain copy" : "link copy"
    button.textContent = "Copy"
    if (isBlock) source.tabIndex = 0
    source[isBlock ? "before" : "after"](button)
  }
}
addCopyButtons(document)

// Copies the text of an element, and says so in a button's label for a moment.
const copyText = async (source, label) => {
  // Browsers offer the clipboard only to pages that came by TLS or from this machine.
  if (navigator.clipboard) {
    await navigator.clipboard.writeText(source.dataset.copy || source.textContent)
  } else {
    getSelection().selectAllChildren(source)
    document.execCommand("copy")
  }
  const words = label.textContent
  if (words === "Copied") return
  label.textContent = "Copied"
  setTimeout(() => { label.textContent = words }, 2000)
}
document.addEventListener("click", ({ target: button }) => {
  if (!button.matches("button.copy")) return
  copyText(button.matches(".link") ? button.previousElementSibling : button.nextElementSibling, button)
})

// The key / leads to the search, which a narrow window has in its closed menu.
document.addEventListener("keydown", event => {
  const search = document.querySelector("#menu [type=search]")
  if (!search || event.key !== "/" || event.ctrlKey || event.metaKey || event.defaultPrevented) return
  if (event.target.matches("textarea, select, input:not([type=checkbox], [type=radio])")) return
  event.preventDefault()
  if (!search.checkVisibility()) document.getElementById("menu").showPopover()
  search.focus()
  search.select()
})

// A narrow window may have the current tab beyond its edge.
for (const current of document.querySelectorAll(":is(.tabs, .switch) > [aria-current]")) {
  const tabs = current.parentElement
  const { left, width } = current.getBoundingClientRect()
  tabs.scrollLeft += left + width / 2 - tabs.getBoundingClientRect().left - tabs.clientWidth / 2
}

// Lets the user fill a long field from a file, which the browser reads. Scripts call it for their fields.
const addFileChooser = (field, accept, label) => {
  const chooser = Object.assign(document.createElement("input"), { type: "file", accept, className: "chooser" })
  chooser.ariaLabel = label
  chooser.addEventListener("change", async () => {
    if (!chooser.files.length) return
    const bytes = new Uint8Array(await chooser.files[0].arrayBuffer())
    const encoding = { 0xff: "utf-16le", 0xfe: "utf-16be" }[bytes[0]] ?? "utf-8"
    try {
      field.value = new TextDecoder(encoding, { fatal: true }).decode(bytes)
    } catch {
      field.value = ""
      const problem = Object.assign(document.createElement("span"), { className: "wrong", role: "alert" })
      problem.textContent = "This file is not valid UTF-8 text. Save it as UTF-8, and choose it again."
      document.getElementById(`${field.id}-help`).replaceChildren(problem)
    }
  })
  field.before(chooser)
}

// A click on a choice filters a list at once. Arrow keys change a choice at each step, so with them the user confirms.
for (const form of document.querySelectorAll("form.filters")) {
  let usesKeys = false
  form.addEventListener("keydown", () => { usesKeys = true })
  form.addEventListener("pointerdown", () => { usesKeys = false })
  form.addEventListener("change", event => {
    if (event.target.matches(usesKeys ? "[type=checkbox]" : "[type=checkbox], select")) form.requestSubmit()
  })
}
