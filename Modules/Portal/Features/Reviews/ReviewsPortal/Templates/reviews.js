// Selects the items of an access review by their use, or by a click anywhere in their row.
const form = document.querySelector("form.decisions")
if (form) {
  const boxes = [...form.querySelectorAll("[data-use]:enabled")]
  const showCount = () => {
    const count = boxes.filter(box => box.checked).length
    form.querySelector("[role=status]").textContent = count ? `${count} selected` : ""
    for (const button of form.querySelectorAll("button:not([type])")) button.disabled = !count
  }
  form.querySelector(".selection").hidden = false
  form.addEventListener("click", ({ target }) => {
    const uses = target.dataset.select?.split(" ").filter(Boolean)
    if (uses) for (const box of boxes) box.checked = uses.includes(box.dataset.use)
    const box = target.closest("tbody tr")?.querySelector("[data-use]:enabled")
    if (box && target !== box && !getSelection().toString()) box.checked = !box.checked
    showCount()
  })
  addEventListener("pageshow", showCount)
  showCount()
}
