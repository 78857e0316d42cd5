// Turns each text area with `data-sql` into an editor with line numbers, highlighting, completion, and a mark at the
// place of an error. The attribute has the address of the SQL page, which lists the tables that the user may read.

// A name that is one of these needs quotes.
const reserved = new Set(`all analyse analyze and anti any array as asc asof asymmetric at authorization binary both by
  case cast check collate collation column columns concurrently constraint create cross default deferrable desc describe
  distinct do else end except false fetch for foreign freeze from full generated glob group having ilike in initially
  inner intersect into is isnull join lambda lateral leading left like limit map natural not notnull null offset on only
  or order outer overlaps pivot pivot_longer pivot_wider placing positional primary qualify references returning right
  select semi show similar some struct summarize symmetric table tablesample then to trailing true try_cast tuple union
  unique unpack unpivot using variadic verbose when where window with`.split(/\s+/))
const phrases = `SELECT,FROM,WHERE,GROUP BY,ORDER BY,HAVING,LIMIT,AND,OR,NOT,AS,ON,JOIN,LEFT JOIN,INNER JOIN,CROSS JOIN,
  USING,DISTINCT,DESC,ASC,ALL,BETWEEN,IN,IS NULL,IS NOT NULL,LIKE,ILIKE,CASE,WHEN,THEN,ELSE,END,INTERVAL,OVER,WITH,
  PARTITION BY,QUALIFY,UNION ALL,EXCEPT,EXISTS,EXCLUDE,FILTER,OFFSET,NULL,TRUE,FALSE,DESCRIBE,SUMMARIZE,CURRENT_DATE`
  .split(/,\s*/)
const keywords = new Set([...reserved, ...phrases.join(" ").toLowerCase().split(" ")])
const functions = `count sum avg min max round coalesce date_trunc time_bucket now strftime abs any_value
  approx_count_distinct arg_max arg_min cast ceil concat contains date_diff date_part ends_with epoch_ms floor greatest
  json_extract_string lag lead least length list lower median nullif quantile_cont rank regexp_extract regexp_matches
  replace row_number split_part starts_with stddev string_agg strptime substring to_timestamp trim try_cast unnest
  upper`.split(/\s+/)
const suggestionCountMax = 50

// Reading the text

const tokenPattern = new RegExp([
  /(?<comment>--.*|\/\*[\s\S]*?(?:\*\/|$))/, /(?<string>[eE]'(?:\\[\s\S]|''|[^'])*'?|'(?:''|[^'])*'?|\$\$[\s\S]*?(?:\$\$|$))/,
  /(?<quoted>"(?:""|[^"\n])*"?)/, /(?<number>\d[\d_]*\.?\d*(?:[eE][+-]?\d+)?)/, /(?<word>[\p{L}_][\p{L}\p{N}_$]*)/u,
  /(?<space>\s+)/, /(?<sign>::|[\s\S])/,
].map(part => part.source).join("|"), "gu")

// A word or a quoted name also has `name`, as DuckDB compares it.
const tokenize = source => [...source.matchAll(tokenPattern)].map(({ 0: text, index: start, groups }) => {
  const kind = Object.keys(groups).find(kind => groups[kind] !== undefined)
  const name = { word: text, quoted: text.replace(/^"|"$/g, "").replaceAll('""', '"') }[kind]?.toLowerCase()
  return { kind, text, name, start, end: start + text.length }
})
const isCode = token => token.kind !== "space" && token.kind !== "comment"
const isWord = (token, ...words) => token?.kind === "word" && words.includes(token.name)
const isName = token => token?.kind === "quoted" || token?.kind === "word" && !reserved.has(token.name)
const quote = name => /^[a-z_]\w*$/i.test(name) && !reserved.has(name.toLowerCase()) ? name : `"${name.replaceAll('"', '""')}"`

// Whether a table's name belongs at `index`: after FROM or JOIN, or after a comma in a FROM clause.
const expectsTable = (code, index) => {
  // These have a FROM too: `a IS DISTINCT FROM b` and `extract(hour FROM a)`.
  if (isWord(code[index - 2], "distinct") || isWord(code[index - 4], "extract", "substring", "trim")) return false
  if (isWord(code[index - 1], "from", "join", "describe", "summarize")) return true
  if (code[index - 1]?.text !== ",") return false
  return isWord(code.slice(0, index).findLast(token => isWord(token, "from", "select", "where", "by", "on", "using")), "from")
}

// The tables that a query names, each with the name by which the rest of the query refers to it.
const tablesIn = code => code.flatMap((token, index) => {
  if (!token.name || code[index + 1]?.text !== "." || !code[index + 2]?.name || !expectsTable(code, index)) return []
  const alias = code[index + (isWord(code[index + 3], "as") ? 4 : 3)]
  const name = `${token.name}.${code[index + 2].name}`
  return [{ name, alias: isName(alias) ? alias.name : code[index + 2].name, start: token.start, end: code[index + 2].end }]
})

// The tables and their columns, as the SQL page lists them.
class Catalog {
  #answers = new Map()

  constructor(address) {
    this.address = new URL(address, location)
  }

  // The page lists only some of very many tables. The portal then searches the others.
  async tables(search) {
    let tree = await this.#part("", {}, "tables")
    if (search && tree?.hasAttribute("data-partial")) tree = await this.#part("", { search }, "tables")
    return [...tree?.querySelectorAll("[data-table]") ?? []].map(table => table.dataset.table)
  }

  // Each column has the names of the structs around it. A query cannot use a masked field.
  async columns(table) {
    if (!(await this.tables(table)).includes(table)) return []
    const path = []
    return [...(await this.#part("/columns", { table }, "columns"))?.querySelectorAll("li:has(code)") ?? []].map(item => {
      const name = item.querySelector("code").textContent
      path.splice(item.dataset.depth, Infinity, name.toLowerCase())
      return { name, parents: path.slice(0, -1).join("."), detail: item.querySelector("small").textContent }
    })
  }

  #part(step, parameters, id) {
    const address = new URL(this.address)
    address.pathname += step
    for (const [name, value] of Object.entries(parameters)) address.searchParams.set(name, value)
    if (!this.#answers.has(address.href)) {
      if (this.#answers.size >= 100) this.#answers.clear()
      const forget = () => void this.#answers.delete(address.href)
      this.#answers.set(address.href, read(address, { headers: { "Refresh-Part": id } }).then(page => page ? page.getElementById(id) : forget(), forget))
    }
    return this.#answers.get(address.href)
  }
}

// What could stand at the caret: the range to replace, the part of it that is typed, and the candidates, best first.
const completionsAt = async (source, caret, catalog) => {
  const tokens = tokenize(source)
  const current = tokens.find(token => token.start < caret && caret <= token.end)
  if (["comment", "string", "number"].includes(current?.kind)) return { candidates: [] }
  const word = current?.name === undefined ? { start: caret, end: caret } : current
  const typed = source.slice(word.start, caret).replace(/^"/, "").toLowerCase()
  const code = tokens.filter(isCode)
  let index = code.filter(token => token.end <= word.start).length
  const qualifiers = []
  for (; code[index - 1]?.text === "." && code[index - 2]?.name; index -= 2) qualifiers.unshift(code[index - 2].name)
  // A quote that is not closed yet takes the rest of its line.
  const end = word.kind === "quoted" && !/.".*$/.test(word.text) ? caret : word.end

  if (expectsTable(code, index)) {
    const wanted = [...qualifiers, typed].join(".")
    const tables = (await catalog.tables(wanted)).filter(name => name.includes(wanted))
    const candidates = [...tables.filter(name => name.startsWith(wanted)), ...tables.filter(name => !name.startsWith(wanted))]
      .map(name => ({ name, text: name.split(".").map(quote).join("."), detail: "table" }))
    return { start: qualifiers.length ? code[index].start : word.start, end, typed: wanted, candidates }
  }

  const before = code[index - 1]
  // After a value or a name comes a keyword, or an alias that the user makes up.
  const followsValue = !qualifiers.length
    && (isName(before) && !keywords.has(before.name) || ["string", "number"].includes(before?.kind) || before?.text === ")")
  if (isWord(before, "as") || before?.text === "::" || followsValue && typed.length === 1) return { candidates: [] }
  const named = tablesIn(code)
  // Until the query has its FROM clause, the tables that are open beside the editor stand in.
  const open = [...document.querySelectorAll("[data-table][open]")].map(table => ({ name: table.dataset.table, alias: null }))
  const tables = followsValue ? [] : (named.length ? named : open).slice(0, 8)
  const owner = tables.find(table => table.alias === qualifiers[0])
  const parents = qualifiers.slice(owner ? 1 : 0).join(".")
  const columns = (await Promise.all((owner ? [owner] : tables).map(table => catalog.columns(table.name)))).flat()
  const candidates = columns.filter(column => column.parents === parents).map(column => ({ ...column, text: quote(column.name) }))
  if (!qualifiers.length && word.kind !== "quoted") {
    candidates.push(...phrases.map(name => ({ name, text: name, detail: "keyword" })))
    if (!followsValue) {
      candidates.push(...functions.map(name => ({ name: `${name}()`, text: `${name}()`, detail: "function", caretShift: -1 })))
    }
  }
  const fitting = candidates.filter(({ name }) => name.toLowerCase().replace(/^_/, typed[0] === "_" ? "_" : "").startsWith(typed))
  return { start: word.start, end, typed, candidates: [...new Map(fitting.map(one => [one.text, one])).values()] }
}

// The range of the error that the help of the field describes. The portal's message has `(line 2, column 5)`.
const faultIn = (source, message) => {
  const code = tokenize(source).filter(isCode)
  const [, line, column] = message.match(/\(line (\d+), column (\d+)\)/) ?? []
  if (!line) return tablesIn(code).find(table => message.toLowerCase().includes(`table '${table.name}'`))
  const lines = source.split("\n").slice(0, line)
  lines.push([...lines.pop()].slice(0, column - 1).join(""))
  const offset = lines.join("\n").length
  const first = code.findIndex(token => token.end > offset)
  if (first < 0) return code.at(-1)
  let last = code[first].text === "::" && code[first + 1] ? first + 1 : first
  while (code[last + 1]?.text === "." && code[last + 2]) last += 2
  return { start: code[first].start, end: code[last].end }
}

// The editor

const lookOf = (token, previous, next) => {
  if (token.kind !== "word") return { comment: "quiet", string: "str", number: "num" }[token.kind]
  if (next?.text === "(" && (!keywords.has(token.name) || functions.includes(token.name))) return "fn"
  return keywords.has(token.name) && previous?.text !== "." ? "kw" : undefined
}

// A block for each line, which the style sheet numbers.
const paintedLines = (source, fault) => {
  const lines = [createElement("div")]
  tokenize(source).forEach((token, index, tokens) => {
    const isFault = fault && token.start >= fault.start && token.end <= fault.end
    const className = [lookOf(token, tokens[index - 1], tokens[index + 1]), isFault && "fault"].filter(Boolean).join(" ")
    token.text.split("\n").forEach((text, line) => {
      if (line > 0) lines.push(createElement("div"))
      if (text) lines.at(-1).append(className ? createElement("span", { className }, text) : text)
    })
  })
  return lines
}

class Editor {
  painted = createElement("div", { className: "painted", ariaHidden: "true" })
  list = createElement("ul", { className: "complete card", id: "completions", role: "listbox", ariaLabel: "Completions", tabIndex: 0, hidden: true })
  status = createElement("span", { className: "hidden", role: "status" })
  // Tells the latest request for completions from earlier ones.
  requestCount = 0

  constructor(field) {
    this.field = field
    this.catalog = new Catalog(field.dataset.sql)
    const hadFocus = document.activeElement === field
    const frame = createElement("div", { className: "editor" }, this.painted)
    field.replaceWith(frame, this.list, this.status)
    frame.append(field)
    if (hadFocus) field.focus()
    field.ariaAutoComplete = "list"
    field.setAttribute("aria-controls", this.list.id)
    field.addEventListener("input", event => this.edited(event))
    field.addEventListener("keydown", event => this.pressed(event))
    for (const type of ["blur", "click"]) field.addEventListener(type, () => this.close())
    document.addEventListener("scroll", () => this.list.hidden || this.placeList(), true)
    // The field keeps the focus.
    this.list.addEventListener("mousedown", event => event.preventDefault())

    const message = document.querySelector(`#${field.id}-help .wrong`)?.textContent
    const fault = message && faultIn(field.value, message)
    this.paint(fault)
    if (fault) {
      field.setSelectionRange(fault.start, fault.start)
      field.focus({ preventScroll: true })
      this.painted.querySelector(".fault")?.scrollIntoView({ block: "nearest" })
    }
  }

  paint(fault) {
    this.painted.replaceChildren(...paintedLines(this.field.value, fault))
    // The browser may have scrolled the field before the painted text made it grow.
    this.field.scrollTop = 0
  }

  edited({ inputType, data }) {
    this.paint()
    const isTyping = inputType === "insertText" && /^[\p{L}\p{N}_."]$/u.test(data)
    const isCorrecting = inputType === "deleteContentBackward" && !this.list.hidden
    this.close()
    if (isTyping || isCorrecting) this.suggest(false)
  }

  pressed(event) {
    const { key, ctrlKey, metaKey } = event
    if (event.isComposing) return
    if (key === "Enter" && (ctrlKey || metaKey)) {
      // A form that has a preview shows that, and changes nothing.
      this.field.form.requestSubmit(this.field.form.querySelector("button[name=preview]"))
    } else if (key === " " && ctrlKey) {
      this.suggest(true)
    } else if (this.list.hidden || event.shiftKey) {
      return
    } else if (key === "ArrowDown" || key === "ArrowUp") {
      this.select(this.selected + (key === "ArrowDown" ? 1 : -1))
    } else if (key === "Enter" || key === "Tab") {
      this.list.children[this.selected].click()
    } else if (key === "Escape") {
      this.close()
    } else {
      if (/^(Arrow|Page|Home|End)/.test(key)) this.close()
      return
    }
    event.preventDefault()
  }

  async suggest(isAsked) {
    const request = ++this.requestCount
    const { value, selectionEnd } = this.field
    const { start, end, typed, candidates } = await completionsAt(value, selectionEnd, this.catalog)
    if (request !== this.requestCount) return
    // After a whole word, Enter has to begin a new line.
    const isDone = candidates.some(({ name }) => name.toLowerCase() === typed) || !typed && !/[."]/.test(value[selectionEnd - 1])
    if (!candidates.length || isDone && !isAsked) return this.close()
    this.list.replaceChildren(...candidates.slice(0, suggestionCountMax).map(({ name, text, detail, caretShift = 0 }, index) => {
      const at = name.toLowerCase().indexOf(typed)
      const label = createElement("code", {}, name.slice(0, at), createElement("b", {}, name.slice(at, at + typed.length)), name.slice(at + typed.length))
      const onclick = () => this.replace(start, end, text, caretShift)
      return createElement("li", { id: `completion-${index}`, role: "option", onclick }, label, " ", createElement("small", { className: "end" }, detail))
    }))
    this.start = start
    this.list.hidden = false
    this.status.textContent = `${this.list.children.length} completions. Enter takes one, and Escape closes the list.`
    this.placeList()
    this.select(0)
  }

  // Puts the list below the word that it completes, or above it at the bottom of the window.
  placeList() {
    const lines = this.field.value.slice(0, this.start).split("\n")
    const line = this.painted.children[lines.length - 1]
    const texts = document.createTreeWalker(line, NodeFilter.SHOW_TEXT)
    let offset = lines.at(-1).length
    let place = line.getBoundingClientRect()
    for (let text; offset >= 0 && (text = texts.nextNode()); offset -= text.length) {
      const range = new Range()
      range.setStart(text, Math.min(offset, text.length))
      range.collapse(true)
      place = range.getClientRects()[0] ?? place
    }
    const { offsetWidth, offsetHeight, style } = this.list
    style.left = `${Math.max(8, Math.min(place.left - 13, innerWidth - offsetWidth - 8))}px`
    style.top = `${place.bottom + offsetHeight + 8 < innerHeight ? place.bottom + 6 : place.top - offsetHeight - 6}px`
  }

  select(index) {
    const options = [...this.list.children]
    this.selected = (index + options.length) % options.length
    options.forEach((option, index) => { option.ariaSelected = index === this.selected })
    options[this.selected].scrollIntoView({ block: "nearest" })
    this.field.setAttribute("aria-activedescendant", options[this.selected].id)
  }

  close() {
    this.requestCount++
    this.list.hidden = true
    this.list.removeAttribute("style")
    this.status.textContent = ""
    this.field.removeAttribute("aria-activedescendant")
  }

  // Inserts the name of a column, or of a field within it, at the caret.
  insertName(path) {
    this.replace(this.field.selectionStart, this.field.selectionEnd, path.map(quote).join("."))
  }

  replace(start, end, text, caretShift = 0) {
    this.field.focus()
    this.field.setSelectionRange(start, end)
    // This is the only way to insert text that the user can undo.
    document.execCommand("insertText", false, text)
    this.field.setSelectionRange(start + text.length + caretShift, start + text.length + caretShift)
    this.close()
  }
}

// Other scripts reach the editor through its field.
const field = document.querySelector("textarea[data-sql]")
if (field) field.editor = new Editor(field)
