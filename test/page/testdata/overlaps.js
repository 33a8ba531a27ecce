// Finds the labels of charts that cover data or another label. The tests add this script to a page.
window.findOverlaps = () => {
  // The box of a text is taller than its letters, by an amount that depends on the font.
  const tolerance = parseFloat(getComputedStyle(document.documentElement).fontSize) / 4;

  const overlap = (a, b) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > tolerance &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > tolerance;

  function boxesOf(text) {
    const parent = text.parentElement;
    if (getComputedStyle(parent).textOverflow === "ellipsis") return [parent.getBoundingClientRect()];

    const range = document.createRange();
    range.selectNode(text);
    return [...range.getClientRects()];
  }

  const labelsOf = (chart) => [...chart.querySelectorAll("*")]
    .filter((element) => element.checkVisibility())
    .flatMap((element) => [...element.childNodes])
    .filter((node) => node.nodeType === Node.TEXT_NODE && node.data.trim())
    .flatMap((text) => boxesOf(text).map((box) => ({ name: text.data, element: text.parentElement, box })));

  return [...document.querySelectorAll(".plot, .stakes, .won, .strip, .guests, .lanes")].flatMap((chart) => {
    const labels = labelsOf(chart);
    const data = [...chart.querySelectorAll(".area > svg, .won > svg")]
      .map((svg) => ({ name: "the data", box: svg.getBoundingClientRect() }));

    return labels.flatMap((label, i) => [...data, ...labels.slice(0, i)]
      .filter((other) => !other.element?.contains(label.element))
      .filter((other) => overlap(label.box, other.box))
      .map((other) => `${label.name} covers ${other.name}`));
  });
};
