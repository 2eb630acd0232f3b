"use strict";
/* global document, location, window, Option, ResizeObserver */
// The page is complete without this script.

// Browsers do not obey the Refresh header of a progress page if its address has a fragment, and location.reload would not
// scroll to the fragment. An empty parameter makes the address differ from the current address without changing its meaning.
if (document.getElementById("reload") && location.hash) {
  const url = new URL(location.href);
  url.search = url.search.endsWith("&") ? url.search.slice(0, -1) : url.search + "&";
  location.replace(url);
}

// Keeps the targets of links just below the pinned bar, whose height depends on the screen.
const pinned = document.querySelector(".pinned");
if (pinned) {
  const fitPadding = () => (document.documentElement.style.scrollPaddingTop = `${pinned.offsetHeight + 12}px`);
  fitPadding();
  new ResizeObserver(fitPadding).observe(pinned);
}

// Returns the fragment of the section that the reader is looking at, or "" for the overview.
function currentSection() {
  if (!pinned) {
    return location.hash; // A message has no sections, so it passes on the section of the report before it.
  }
  // The last sections cannot scroll up to the bar, so a section that a link has opened comes first while its start is in view.
  const linked = document.querySelector(":target")?.closest(".module[id]");
  const linkedTop = linked?.getBoundingClientRect().top;
  if (linkedTop >= 0 && linkedTop < window.innerHeight) {
    return "#" + linked.id;
  }
  const isAtEnd = window.scrollY > 0 && window.scrollY + window.innerHeight >= document.documentElement.scrollHeight - 1;
  const line = isAtEnd ? window.innerHeight : window.innerHeight / 3;
  const section = [...document.querySelectorAll(".module[id]")].findLast((s) => s.getBoundingClientRect().top < line);
  return section ? "#" + section.id : "";
}

// Keeps the section when the period or a filter changes.
for (const preset of document.querySelectorAll(".presets a")) {
  preset.addEventListener("click", () => (preset.hash = currentSection()));
}
const form = document.querySelector("form.controls");
form?.addEventListener("submit", () => (form.action = "report" + currentSection()));

// Applies the menus of bots and channels at once.
for (const menu of document.querySelectorAll(".controls select")) {
  // Some browsers change a closed menu with each arrow key or letter. Such a choice waits for Enter, because a new page after
  // each key would put the later choices out of reach.
  let isBrowsing = false;
  const onKey = (event) => {
    if (event.key !== "Enter") {
      isBrowsing = true;
      setTimeout(() => (isBrowsing = false));
    } else if (menu.dataset.pending) {
      event.preventDefault();
      menu.form.requestSubmit();
    }
  };
  menu.addEventListener("keydown", onKey);
  menu.addEventListener("keypress", onKey);
  menu.addEventListener("change", () => {
    menu.dataset.pending = "true";
    for (const preset of document.querySelectorAll(".presets a")) {
      const url = new URL(preset.href);
      url.searchParams.set(menu.name, menu.value);
      preset.href = url;
    }
    if (!isBrowsing) {
      menu.form.requestSubmit();
    }
  });
}

// Shows the value of a step in the heading of its chart. If the step is null, the heading shows no value.
function showStep(chart, step) {
  const heading = chart.querySelector("h3");
  chart.querySelector(".shown")?.classList.remove("shown");
  if (step) {
    step.classList.add("shown");
    heading.dataset.step = step.querySelector("title").textContent;
  } else {
    delete heading.dataset.step;
  }
}

// Shows the value under the mouse or the finger. A finger cannot hover, so only a second tap on a step follows its link.
for (const chart of document.querySelectorAll(".chart")) {
  const svg = chart.querySelector("svg");
  const stepAt = (event) => [...svg.querySelectorAll(".step")].find((step) => {
    const area = step.querySelector(".area").getBoundingClientRect();
    return area.left <= event.clientX && event.clientX < area.right + 1;
  });
  let isFirstTap = false;
  svg.addEventListener("pointerdown", (event) => {
    const step = stepAt(event);
    isFirstTap = event.pointerType === "touch" && !step?.classList.contains("shown");
    showStep(chart, step);
  });
  svg.addEventListener("pointermove", (event) => showStep(chart, stepAt(event)));
  svg.addEventListener("pointerleave", (event) => {
    if (event.pointerType !== "touch") {
      showStep(chart, null);
    }
  });
  svg.addEventListener("click", (event) => {
    if (isFirstTap && event.detail > 0) { // The keyboard clicks with a detail of 0.
      event.preventDefault();
    }
  });
}

// Makes each chart a single tab stop. The arrow keys move between its steps, and its heading shows the value of the focused step.
for (const chart of document.querySelectorAll(".chart")) {
  const steps = [...chart.querySelectorAll("svg a")];
  const setTabStop = (stop) => steps.forEach((step) => (step.tabIndex = step === stop ? 0 : -1));
  setTabStop(steps[0]);
  steps.forEach((step, i) => {
    step.addEventListener("focus", () => {
      setTabStop(step);
      showStep(chart, step.querySelector(".step"));
    });
    step.addEventListener("blur", () => {
      if (step.querySelector(".shown")) {
        showStep(chart, null);
      }
    });
    step.addEventListener("keydown", (event) => {
      const next = { ArrowLeft: steps[i - 1], ArrowRight: steps[i + 1] }[event.key];
      next?.focus();
    });
  });
}

// Returns a menu of the values in a table's column "Type", with the index of that column. It returns null if there is no choice.
function typeMenu(table, rows) {
  const column = [...table.tHead.rows[0].cells].findIndex((cell) => cell.textContent === "Type");
  const types = new Set(rows.map((row) => row.cells[column]?.textContent));
  if (types.size < 2) {
    return null;
  }
  const menu = document.createElement("select");
  menu.setAttribute("aria-label", "Filter " + table.getAttribute("aria-label") + " by type");
  menu.append(new Option("All types", ""), ...[...types].sort().map((type) => new Option(type, type)));
  return { menu, column };
}

// Adds filters to each table that is long or has several types. A row matches if it has the chosen type and its text columns contain
// all the words, even if the row was folded away.
const minFilterRows = 8;
for (const table of document.querySelectorAll("table.sortable")) {
  const rows = [...table.tBodies[0].rows];
  const types = typeMenu(table, rows);
  if (rows.length < minFilterRows && !types) {
    continue;
  }
  const input = document.createElement("input");
  input.type = "search";
  input.placeholder = "Filter rows";
  input.setAttribute("aria-label", "Filter " + table.getAttribute("aria-label"));
  const count = document.createElement("small");
  count.setAttribute("role", "status");
  const filter = document.createElement("p");
  filter.className = "filter";
  filter.append(input, types?.menu ?? "", count);
  table.parentElement.before(filter);
  filter.addEventListener("input", () => {
    const type = types?.menu.value;
    const query = input.value.trim();
    const words = query.toLowerCase().split(/\s+/);
    for (const row of rows) {
      const texts = [...row.querySelectorAll(".text")].map((cell) => cell.textContent.toLowerCase());
      const hasType = !type || row.cells[types.column].textContent === type;
      row.hidden = !hasType || !words.every((word) => texts.some((text) => text.includes(word)));
    }
    const matches = rows.filter((row) => !row.hidden);
    const conditions = [type, query].filter(Boolean).map((text) => `"${text}"`).join(" and ");
    count.textContent = conditions ? `${matches.length} of ${rows.length} rows match ${conditions}` : "";
    filter.parentElement.classList.toggle("filtered", conditions !== "");
  });
}

// Turns the column headers of the sortable tables into buttons.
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
