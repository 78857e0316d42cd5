// Records: a search goes on by itself until it has filled a page, a live list takes in what arrives, and a record
// opens without a new search.
document.addEventListener("click", ({ target }) => {
  const button = target.closest("#record [data-copies]")
  if (button) copyText(document.querySelector("#record pre"), button.lastElementChild)
  for (const menu of document.querySelectorAll(".dropdown[open]")) menu.open = menu.contains(target)
})

const filter = document.querySelector(".record-tools #filter")
filter?.setSelectionRange(filter.value.length, filter.value.length)

const recordList = document.getElementById("records")
if (recordList) {
  const table = recordList.querySelector("table"), rows = table.tBodies[0], liveRowCountMax = 200, columnCountMax = 64
  const panel = () => document.getElementById("record")
  const isPlainClick = event => !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey)
  const requests = {}

  // Reads a part of another Records page. Null if that fails, and undefined if a later request has replaced this one.
  const readPart = async (address, part) => {
    const url = new URL(address, location)
    url.searchParams.set("only", part)
    requests[part]?.abort()
    const mine = requests[part] = new AbortController()
    const signal = AbortSignal.any([mine.signal, AbortSignal.timeout(1000 * answerSecondsMax)])
    const page = await read(url, { signal }).catch(() => null)
    return mine.signal.aborted ? undefined : page
  }

  // The open record

  const rowLink = row => row?.querySelector("a")
  const openRow = () => rows.querySelector("[aria-current]")
  const neighbour = (row, step) => step < 0 ? row?.previousElementSibling : row?.nextElementSibling
  const linkSteps = () => {
    for (const link of document.querySelectorAll("#record [data-step]")) {
      const href = rowLink(neighbour(openRow(), link.dataset.step))?.href
      href ? link.href = href : link.removeAttribute("href")
    }
  }
  const markOpen = row => {
    openRow()?.removeAttribute("aria-current")
    if (row) row.ariaCurrent = "true"
    const url = new URL(location)
    row ? url.searchParams.set("record", row.id.replace("record-", "")) : url.searchParams.delete("record")
    url.hash = ""
    history.replaceState(null, "", url)
  }
  const openRecord = async row => {
    markOpen(row)
    const page = await readPart(location, "record"), fresh = page?.getElementById("record")
    if (page === undefined) return
    // The whole page says what is wrong, or asks the viewer to sign in.
    if (!fresh) return location.reload()
    const step = panel()?.querySelector("[data-step]:focus")?.dataset.step
    panel() ? panel().replaceWith(fresh) : recordList.after(fresh)
    linkSteps()
    const coversRows = getComputedStyle(fresh).position === "fixed"
    if (step || coversRows) (fresh.querySelector(`[data-step="${step}"][href]`) ?? fresh).focus()
  }
  const closeRecord = () => {
    requests.record?.abort()
    rowLink(openRow())?.focus()
    markOpen(null)
    panel()?.remove()
  }
  const move = step => {
    const present = rows.querySelector("tr:focus-within") ?? openRow()
    const row = present ? neighbour(present, step) : rows.rows[0]
    if (!row) return step > 0 && requestMore()
    rowLink(row).focus({ preventScroll: true })
    row.cells[0].scrollIntoView({ block: "nearest" })
    if (panel()) openRecord(row)
  }

  document.addEventListener("click", event => {
    if (!isPlainClick(event)) return
    const step = event.target.closest("#record [data-step]"), clicked = event.target.closest("#records tbody tr")
    const row = step ? neighbour(openRow(), step.dataset.step) : clicked
    if (event.target.closest("#record [data-close]")) {
      closeRecord()
    } else if (row && (step || event.target.closest("a") || getSelection().isCollapsed)) {
      step ? row.cells[0].scrollIntoView({ block: "nearest" }) : rowLink(row).focus({ preventScroll: true })
      openRecord(row)
    } else {
      return
    }
    event.preventDefault()
  })

  document.addEventListener("keydown", event => {
    if (!isPlainClick(event) || event.defaultPrevented) return
    const menu = document.querySelector(".dropdown[open]"), { key, target } = event
    // The arrows keep scrolling the record, and moving in menus.
    const arrow = target.closest("#record, .dropdown, #menu") ? undefined : { ArrowDown: 1, ArrowUp: -1 }[key]
    const step = { j: 1, k: -1 }[key] ?? arrow
    if (key === "Escape" && menu) {
      menu.open = false
      menu.querySelector("summary").focus()
    } else if (key === "Escape" && target === filter) {
      filter.blur()
    } else if (target.matches("input, textarea, select")) {
      return
    } else if (key === "Escape" && panel()) {
      closeRecord()
    } else if (key === "f") {
      filter.focus()
    } else if (step) {
      move(step)
    } else {
      return
    }
    event.preventDefault()
  })

  // More rows

  // Later records may have other fields. The table gains their columns, and each row gets its cells in one order.
  const addRows = (fresh, isNewer) => {
    const cellsOf = row => new Map([...row.querySelectorAll("[data-column]")].map(cell => [cell.dataset.column, cell]))
    const head = table.tHead.rows[0], known = cellsOf(head)
    let hasMore = !fresh.nextElementSibling.hidden
    for (const [name, cell] of cellsOf(fresh.tHead)) {
      if (known.has(name)) continue
      if (known.size < columnCountMax) known.set(name, head.appendChild(cell))
      else hasMore = true
    }
    if (hasMore) table.nextElementSibling.hidden = false
    isNewer ? rows.prepend(...fresh.tBodies[0].rows) : rows.append(...fresh.tBodies[0].rows)
    const names = [...known.keys()]
    for (const row of rows.rows) {
      const cells = cellsOf(row)
      if (String([...cells.keys()]) === String(names)) continue
      for (const cell of cells.values()) cell.remove()
      for (const name of names) row.appendChild(cells.get(name) ?? document.createElement("td")).dataset.column = name
    }
    linkSteps()
  }

  const addColumnOptions = fresh => {
    const options = recordList.querySelector("#columns form > div")
    const known = new Set([...options.querySelectorAll("input")].map(box => box.value))
    for (const box of fresh.querySelectorAll("#columns label > input")) {
      if (known.has(box.value) || options.children.length >= 4 * columnCountMax) continue
      box.name = `column-${options.children.length}`
      options.append(box.parentElement)
    }
  }

  // Takes over the summary of another page if that covers more, and the warnings that this page lacks.
  const takeFindings = fresh => {
    const [summary, other] = [recordList, fresh].map(list => list.querySelector("#summary"))
    if (Number(other?.dataset.covered) > Number(summary.dataset.covered)) summary.replaceWith(other)
    const warnings = [...recordList.querySelectorAll("#scan .warning")]
    for (const warning of fresh.querySelectorAll("#scan .warning")) {
      const isNew = warnings.length < 10 && warnings.every(one => one.textContent !== warning.textContent)
      if (isNew) recordList.querySelector("#scan .pager").before(warning.cloneNode(true))
    }
  }

  // Adds the rows of another page to the list, and takes over its status. Returns that page's list.
  const load = async (address, isNewer) => {
    const page = await readPart(address, "rows"), fresh = page?.getElementById("records")
    if (page === undefined) return null
    recordList.classList.toggle("stale", !fresh)
    // The portal has redirected the request to the sign-in page.
    if (page && !fresh) showStaleness("Your session has ended, so this page is no longer updated.", "Sign in")
    if (!fresh) return null
    addRows(fresh.querySelector("table"), isNewer)
    addColumnOptions(fresh)
    const [scan, next] = [recordList, fresh].map(list => list.querySelector("#scan"))
    if (scan.innerHTML !== next.innerHTML) scan.replaceWith(next)
    takeFindings(fresh)
    return fresh
  }

  // The link stops the work while it is under way.
  const followWithStop = async (link, part, follow) => {
    if (link.ariaBusy) return requests[part].abort()
    const label = link.textContent
    Object.assign(link, { ariaBusy: "true", textContent: part === "count" ? "Stop counting" : "Stop" })
    const fresh = await follow(link.href)
    Object.assign(link, { ariaBusy: null, textContent: label })
    return fresh
  }
  const countFurther = () => {
    const link = document.getElementById("count")
    if (link) followWithStop(link, "count", async address => {
      const page = await readPart(address, "count"), fresh = page?.getElementById("records")
      if (page !== undefined) recordList.classList.toggle("stale", !fresh)
      if (fresh) takeFindings(fresh)
    })
  }
  const goOn = async link => {
    const wasFilling = link.closest("[data-goes-on]")
    if (await followWithStop(link, "rows", address => load(address, false)) && wasFilling) fillPage()
  }
  const requestMore = () => {
    const link = recordList.querySelector("[rel=next]")
    if (link && !link.ariaBusy) goOn(link)
  }
  // Once the page is full, one more scan counts the other matches.
  const fillPage = () => recordList.querySelector("[data-goes-on]") ? requestMore() : countFurther()
  recordList.addEventListener("click", event => {
    const link = event.target.closest("[rel=next], #count")
    if (!link || !isPlainClick(event)) return
    event.preventDefault()
    link.id === "count" ? countFurther() : goOn(link)
  })
  fillPage()

  const takeNewer = (address, seconds = 1) => setTimeout(async () => {
    const fresh = document.hidden ? null : await load(address, true)
    for (const row of [...rows.rows].slice(liveRowCountMax)) if (!row.matches("[aria-current], :focus-within")) row.remove()
    takeNewer(fresh?.dataset.newer ?? address, fresh || document.hidden ? 1 : Math.min(2 * seconds, backOffSecondsMax))
  }, 1000 * seconds)
  if (recordList.dataset.newer) takeNewer(recordList.dataset.newer)
}
