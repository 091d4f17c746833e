// Keeps the filters and the selection in the page's address, so that a link leads back to them.

const TEXT_FIELDS = ["term", "index", "client", "text"];

/**
 * @param {HTMLFormElement} form
 * @param {string} name
 * @returns {HTMLInputElement}
 */
function fieldOf(form, name) {
  return /** @type {HTMLInputElement} */ (form.elements.namedItem(name));
}

/**
 * @param {HTMLFormElement} form
 * @returns {HTMLInputElement[]}
 */
function laneBoxes(form) {
  return [...form.querySelectorAll("input")].filter(box => box.dataset.lane);
}

/**
 * @param {HTMLFormElement} form
 * @param {number[]} open The expanded groups.
 * @param {number} place The place of the selected event.
 * @param {number} change The place of the selected change among the updates of the states, or -1.
 */
function writeAddress(form, open, place, change) {
  const values = [
    ["all", fieldOf(form, "all").checked ? "1" : ""],
    ...TEXT_FIELDS.map(name => [name, fieldOf(form, name).value]),
    ["hide", laneBoxes(form).filter(box => !box.checked).map(box => box.dataset.lane).join()],
    ["open", open.join()],
    ["at", `${place}`],
    ["change", change < 0 ? "" : `${change}`],
  ];
  history.replaceState(null, "", `#${new URLSearchParams(values.filter(([, value]) => value))}`);
}

/**
 * Sets the filters from the address, and returns its selection.
 * @param {HTMLFormElement} form
 * @returns {{place: number, change: number}} Each is NaN if the address lacks it.
 */
function readAddress(form) {
  const address = new URLSearchParams(location.hash.slice(1));
  fieldOf(form, "all").checked = address.has("all");
  for (const name of TEXT_FIELDS) fieldOf(form, name).value = address.get(name) ?? "";
  const hidden = (address.get("hide") ?? "").split(",");
  for (const box of laneBoxes(form)) box.checked = !hidden.includes(box.dataset.lane ?? "");
  return {place: parseInt(address.get("at") ?? ""), change: parseInt(address.get("change") ?? "")};
}

if (typeof module !== "undefined") module.exports = {writeAddress, readAddress};
