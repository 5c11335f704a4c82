// Builds elements, and updates the page in place.

const SHAPES = new Set(['svg', 'path']), SVG = document.getElementById('logo').namespaceURI;
const isPresent = value => value !== '' && value !== false && value !== null && value !== undefined;

// Names, labels and reasons come from users: they are only ever set as text.
function make(tag, attributes, ...children) {
  const made = SHAPES.has(tag) ? document.createElementNS(SVG, tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) if (isPresent(value)) made.setAttribute(name, value);
  made.append(...children.flat(Infinity).filter(isPresent));
  return made;
}

// Returns a function from a key to its items. It uses a Map, because an application may be named "constructor".
function grouped(items, keyOf) {
  const found = new Map();
  for (const each of items) {
    const key = keyOf(each);
    if (!found.has(key)) found.set(key, []);
    found.get(key).push(each);
  }
  return key => found.get(key) || [];
}

const identity = node => `${node.nodeName} ${node.id || node.dataset?.key || ''}`;

// Gives `shown` the content of `wanted`. Nodes that stay keep their focus, their selection and their place on the screen.
function patch(shown, wanted) {
  const unused = grouped(shown.childNodes, identity);
  const nodes = [...wanted.childNodes].map(node => updated(unused(identity(node)).shift(), node)), kept = new Set(nodes);
  for (const node of [...shown.childNodes]) if (!kept.has(node)) node.remove();
  let next = shown.firstChild;
  for (const node of nodes) {
    if (node === next) next = next.nextSibling;
    else shown.insertBefore(node, next);
  }
}

function updated(old, node) {
  if (!old) return node;
  if (old.isEqualNode(node)) return old;
  if (old.nodeType === Node.TEXT_NODE) return Object.assign(old, {data: node.data});
  for (const name of old.getAttributeNames()) if (!node.hasAttribute(name)) old.removeAttribute(name);
  for (const {name, value} of node.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  patch(old, node);
  return old;
}
