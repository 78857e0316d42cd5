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

for (const code of document.querySelectorAll("pre.code")) {
  const button = document.createElement("button")
  button.type = "button"
  button.className = "plain copy"
  button.textContent = "Copy"
  button.addEventListener("click", async () => {
    await navigator.clipboard.writeText(code.textContent)
    button.textContent = "Copied"
    setTimeout(() => { button.textContent = "Copy" }, 2000)
  })
  code.before(button)
}
