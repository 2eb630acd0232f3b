"use strict";
/* global document */
// Turns the column headers of the sortable tables into buttons. The page is complete without this script.
for (const table of document.querySelectorAll("table.sortable")) {
  const headers = [...table.tHead.rows[0].cells];
  const body = table.tBodies[0];
  const visible = body.querySelectorAll("tr:not(.folded)").length;
  headers.forEach((header, column) => {
    const isText = header.classList.contains("text");
    const button = document.createElement("button");
    button.type = "button";
    button.append(...header.childNodes);
    header.append(button);
    button.addEventListener("click", () => {
      const order = header.getAttribute("aria-sort");
      const sign = (order ? order === "descending" : isText) ? 1 : -1;
      headers.forEach((other) => other.removeAttribute("aria-sort"));
      header.setAttribute("aria-sort", sign > 0 ? "ascending" : "descending");
      const rows = [...body.rows].sort((first, second) => {
        const a = first.cells[column];
        const b = second.cells[column];
        if (isText) {
          return sign * a.textContent.localeCompare(b.textContent, undefined, { numeric: true });
        }
        // Unknown values come last in both directions.
        if (!a.dataset.value || !b.dataset.value) {
          return Number(!a.dataset.value) - Number(!b.dataset.value);
        }
        return sign * (Number(a.dataset.value) - Number(b.dataset.value));
      });
      rows.forEach((row, i) => {
        row.classList.toggle("folded", i >= visible);
        body.append(row);
      });
    });
  });
}
