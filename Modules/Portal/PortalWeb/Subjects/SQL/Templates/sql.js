// The SQL page around its editor: the tables and the recent queries.

const field = document.querySelector("#query-form textarea")
const recentCountMax = 20

// Queries may hold personal data, so the browser forgets them as soon as a page is not that of their author.
const recentQueries = () => {
  const stored = JSON.parse(localStorage.getItem("queries"))
  if (stored?.person === person) return stored?.queries ?? []
  localStorage.removeItem("queries")
  return []
}
recentQueries()

const offerRecentQueries = () => {
  const popover = document.getElementById("recent")
  document.getElementById("show-recent").hidden = false
  field.form.addEventListener("submit", () => {
    const text = field.value.trim()
    const queries = [{ text, time: Date.now() }, ...recentQueries().filter(query => query.text !== text)]
    localStorage.setItem("queries", JSON.stringify({ person, queries: queries.slice(0, recentCountMax) }))
  })
  popover.addEventListener("beforetoggle", () => {
    const items = recentQueries().map(({ text, time }) => {
      const onclick = () => {
        popover.hidePopover()
        field.editor.replace(0, field.value.length, text)
      }
      const when = createElement("small", {}, `${new Date(time).toISOString().slice(0, 16).replace("T", " ")} UTC`)
      return createElement("li", {}, createElement("button", { className: "button", onclick }, createElement("code", {}, text), when))
    })
    const none = createElement("li", { className: "empty quiet" }, "The queries that you run appear here.")
    popover.querySelector("ul").replaceChildren(...items.length ? items : [none])
  })
  popover.querySelector(".link").addEventListener("click", () => {
    localStorage.removeItem("queries")
    popover.hidePopover()
  })
}

// A table shows its columns when it is opened, a click on a column inserts it, and the search answers while one types.
const enhanceTables = () => {
  const pane = document.querySelector(".sql > aside")
  pane.addEventListener("toggle", async ({ target }) => {
    const link = target.open && target.querySelector("a[data-columns]")
    const columns = link && (await read(link.href).catch(() => null))?.getElementById("columns")
    if (columns) link.replaceWith(...columns.childNodes)
  }, true)
  pane.addEventListener("click", ({ target }) => {
    const item = target.closest(".column-list li:has(code)")
    if (!item) return
    const path = []
    for (const other of item.parentElement.querySelectorAll("li:has(code)")) {
      path.splice(other.dataset.depth, Infinity, other.querySelector("code").textContent)
      if (other === item) break
    }
    field.editor.insertName(path)
  })
  const search = pane.querySelector("form")
  let timer, requestCount = 0
  const find = async () => {
    const request = ++requestCount
    const address = `${search.action}?${new URLSearchParams(new FormData(search))}`
    const page = await read(address, { headers: { "Refresh-Part": "tables" } }).catch(() => null)
    if (request !== requestCount) return
    const failure = createElement("p", { className: "wrong", role: "alert" }, "The portal did not answer the search.")
    document.getElementById("tables").replaceChildren(...page?.getElementById("tables")?.childNodes ?? [failure])
  }
  search.addEventListener("input", () => {
    clearTimeout(timer)
    timer = setTimeout(find, 200)
  })
  search.addEventListener("submit", event => event.preventDefault())
}

// A run loads a new page. A user who ran the query from the editor goes on typing where the caret was.
const keepCaret = () => {
  const caret = sessionStorage.getItem("caret")
  sessionStorage.removeItem("caret")
  if (document.activeElement !== field) {
    field.setSelectionRange(caret ?? field.value.length, caret ?? field.value.length)
    if (caret) field.focus()
  }
  field.form.addEventListener("submit", () => {
    if (document.activeElement === field) sessionStorage.setItem("caret", field.selectionEnd)
  })
}

if (field) {
  offerRecentQueries()
  enhanceTables()
  keepCaret()
}
