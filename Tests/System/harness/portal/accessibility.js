// What axe-core does not look for, as a list of sentences.
(() => {
  const found = []
  const name = one => `${one.tagName.toLowerCase()} '${(one.innerText || one.value || one.id || "").trim().slice(0, 40)}'`
  const seen = selector => [...document.querySelectorAll(selector)].filter(one =>
    one.checkVisibility({ opacityProperty: true, visibilityProperty: true }) && !one.closest(".hidden, .skip"))

  // A thumb on a phone needs more than the 24 pixels that WCAG asks for.
  const heightMin = matchMedia("(max-width: 760px)").matches ? 43.9 : 23.9
  for (const one of seen("button:not(.link), .button, input:not([type=radio], [type=checkbox]), select, textarea, .side a, .tabs a")) {
    const box = (one.closest(".input") ?? one).getBoundingClientRect()
    if (box.height < heightMin || box.width < 24) found.push(`${name(one)} is hard to hit: ${box.width} × ${box.height}`)
  }
  // A phone widens `innerWidth` to fit a wide page, but not the width of the layout.
  const page = document.documentElement
  if (page.scrollWidth > page.clientWidth) found.push(`the page scrolls sideways: it is ${page.scrollWidth} px wide`)
  if (document.querySelectorAll("h1").length !== 1) found.push("the page has not exactly one h1")
  const ids = [...document.querySelectorAll("[id]")].map(one => one.id)
  for (const id of new Set(ids.filter((id, index) => ids.indexOf(id) !== index))) found.push(`there are two elements '${id}'`)
  return found
})()
