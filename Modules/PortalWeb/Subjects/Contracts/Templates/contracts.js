// Lets the user fill the contract's field from a file, which the browser reads.
const field = document.querySelector("textarea#contract")
// A contract is larger than what other forms hold.
for (const form of document.querySelectorAll('form[action="/contracts/import"]')) form.dataset.bytesMax = 1024 * 1024
if (field) {
  const chooser = Object.assign(document.createElement("input"), { type: "file", accept: ".yaml,.yml,.json", className: "chooser" })
  chooser.ariaLabel = "File with the contract"
  chooser.addEventListener("change", async () => {
    if (!chooser.files.length) return
    const bytes = new Uint8Array(await chooser.files[0].arrayBuffer())
    const encoding = { 0xff: "utf-16le", 0xfe: "utf-16be" }[bytes[0]] ?? "utf-8"
    try {
      field.value = new TextDecoder(encoding, { fatal: true }).decode(bytes)
    } catch {
      field.value = ""
      const problem = Object.assign(document.createElement("span"), { className: "wrong", role: "alert" })
      problem.textContent = "This file is no text in UTF-8. Save it as UTF-8, and choose it again."
      document.getElementById("contract-help").replaceChildren(problem)
    }
  })
  field.before(chooser)
}
