// Turns declarations into features. Each member, parameter and result has a path such as "Network.send(2).timeout".
// Its attribute "forms" lists the alternatives of its type, with "undefined" if it is optional. The attribute "arity"
// of a function is the number of its required parameters.
//
// An exported type appears as its name. Base types and other types of the package appear as their content.
import ts from "typescript";

/** @typedef {Record<string, Record<string, string>>} Features attributes by path */

/**
 * Follows imports and exports to the declared symbol.
 * @param {ts.TypeChecker} checker
 * @param {ts.Symbol} symbol
 */
export function originalOf(checker, symbol) {
  return symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
}

/**
 * Returns the text with uniform spaces and quotes, and without commas, which separate forms.
 * @param {ts.Node} node
 * @returns {string}
 */
function textOf(node) {
  if (ts.isStringLiteral(node)) return JSON.stringify(node.text).replaceAll(",", ";");
  if (ts.isToken(node) || ts.isTemplateLiteralTypeNode(node)) return node.getText().replaceAll(",", ";");

  const words = node.getChildren().filter((child) => !ts.isJSDoc(child)).map(textOf);
  return words.join(" ").replace(/(?<=[([{<]) | (?=[)\]}>])/g, "");
}

/**
 * Tells the objects of a union apart, by their first required member whose type is one string.
 * @param {ts.TypeNode} alternative
 */
function discriminant(alternative) {
  if (!ts.isTypeLiteralNode(alternative)) return "";

  for (const { name, type, questionToken } of alternative.members.filter(ts.isPropertySignature)) {
    if (type && !questionToken && ts.isLiteralTypeNode(type) && ts.isStringLiteral(type.literal)) {
      return `{${nameOf(name)}=${type.literal.text}}`;
    }
  }
  return "";
}

/** @param {ts.PropertyName} name */
function nameOf(name) {
  return ts.isComputedPropertyName(name) ? textOf(name) : name.text;
}

export class TypeFeatures {
  /** @type {Features} */
  features = {};

  /** @type {Set<ts.Symbol>} the types whose content is being added, which may refer to themselves */
  #expanding = new Set();
  #checker;
  #exported;

  /**
   * @param {ts.TypeChecker} checker
   * @param {{ name: string, symbol: ts.Symbol }[]} exported by any entry point
   */
  constructor(checker, exported) {
    this.#checker = checker;
    this.#exported = exported;
  }

  /** @type {(path: string, symbol: ts.Symbol) => void} */
  addSymbol(path, symbol) {
    this.#expanding.add(symbol);
    for (const declaration of symbol.declarations ?? []) this.#addDeclaration(path, declaration);
    this.#expanding.delete(symbol);
  }

  /** @type {(path: string, form: string) => void} */
  #addForm(path, form) {
    this.features[path] ??= {};

    const forms = new Set(this.features[path].forms?.split(",")).add(form);
    this.features[path].forms = [...forms].sort().join(",");
  }

  /** @type {(path: string, node: ts.Declaration) => void} */
  #addDeclaration(path, node) {
    const generic = /** @type {ts.DeclarationWithTypeParameterChildren} */ (node);
    for (const { name, constraint } of generic.typeParameters ?? []) this.#addType(`${path}<${name.text}>`, constraint);

    if (ts.isFunctionLike(node) && !ts.isAccessor(node)) {
      this.#addSignature(path, node);
    } else if (ts.isTypeAliasDeclaration(node) || ts.isPropertySignature(node) || ts.isPropertyDeclaration(node)) {
      this.#addType(path, node.type);
    } else if (ts.isVariableDeclaration(node)) {
      this.#addForm(path, "const");
      this.#addType(path, node.type);
    } else if (ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node)) {
      if (ts.isClassDeclaration(node)) this.#addForm(path, "class");

      const bases = node.heritageClauses?.find(({ token }) => token === ts.SyntaxKind.ExtendsKeyword);
      for (const base of bases?.types ?? []) this.#addReference(path, base);
      this.#addMembers(path, node.members);
    } else {
      throw new Error(`cannot describe "${textOf(node)}": extend ${import.meta.filename}`);
    }
  }

  /** @type {(path: string, members: readonly (ts.TypeElement | ts.ClassElement)[]) => void} */
  #addMembers(path, members) {
    this.#addForm(path, "object");

    for (const member of members) {
      const modifiers = ts.getCombinedModifierFlags(member);
      const name = member.name ? nameOf(member.name) : member.getFirstToken()?.getText();
      if (modifiers & ts.ModifierFlags.NonPublicAccessibilityModifier || name?.startsWith("#")) continue;

      if (ts.isIndexSignatureDeclaration(member)) {
        this.#addNamed(path, "Record", [member.parameters[0].type, member.type]);
        continue;
      }

      const child = `${path}.${modifiers & ts.ModifierFlags.Static ? "static " : ""}${name}`;
      if ("questionToken" in member && member.questionToken) this.#addForm(child, "undefined");
      this.#addDeclaration(child, member);
    }
  }

  /** @type {(path: string, signature: ts.SignatureDeclaration) => void} */
  #addSignature(path, { parameters, type }) {
    this.#addForm(path, "function");
    this.#addType(`${path}()`, type);

    for (const [i, parameter] of parameters.entries()) {
      const child = `${path}(${i}${parameter.dotDotDotToken ? "..." : ""})`;
      if (parameter.questionToken) this.#addForm(child, "undefined");
      this.#addType(child, parameter.type);
    }

    const required = parameters.filter((parameter) => !parameter.questionToken && !parameter.dotDotDotToken);
    const ofOverloads = Number(this.features[path].arity ?? Infinity);
    this.features[path].arity = String(Math.min(required.length, ofOverloads));
  }

  /** @type {(path: string, node: ts.TypeNode | undefined) => void} */
  #addType(path, node) {
    if (!node) return;

    if (ts.isUnionTypeNode(node)) {
      for (const alternative of node.types) this.#addType(path + discriminant(alternative), alternative);
    } else if (ts.isIntersectionTypeNode(node)) {
      for (const operand of node.types) this.#addType(path, operand);
    } else if (ts.isParenthesizedTypeNode(node)) {
      this.#addType(path, node.type);
    } else if (ts.isTypeOperatorNode(node) && node.operator === ts.SyntaxKind.ReadonlyKeyword) {
      this.#addType(path, node.type);
    } else if (ts.isArrayTypeNode(node)) {
      this.#addNamed(path, "Array", [node.elementType]);
    } else if (ts.isTypeLiteralNode(node)) {
      this.#addMembers(path, node.members);
    } else if (ts.isFunctionTypeNode(node)) {
      this.#addDeclaration(path, node);
    } else if (ts.isTypeReferenceNode(node)) {
      this.#addReference(path, node);
    } else {
      this.#addForm(path, textOf(node));
    }
  }

  /** @type {(path: string, node: ts.TypeReferenceNode | ts.ExpressionWithTypeArguments) => void} */
  #addReference(path, node) {
    const isBase = ts.isExpressionWithTypeArguments(node);
    const name = isBase ? node.expression : node.typeName;
    const local = this.#checker.getSymbolAtLocation(name);
    const symbol = local && originalOf(this.#checker, local);

    const exported = this.#exported.find((other) => other.symbol === symbol);
    const hasContent = symbol?.declarations && !(symbol.flags & ts.SymbolFlags.TypeParameter);

    if (hasContent && (isBase || !exported) && !this.#expanding.has(symbol)) {
      this.addSymbol(path, symbol);
    } else {
      this.#addNamed(path, exported?.name ?? textOf(name), node.typeArguments ?? []);
    }
  }

  /** @type {(path: string, name: string, typeArguments: readonly (ts.TypeNode | undefined)[]) => void} */
  #addNamed(path, name, typeArguments) {
    const isArray = name === "Array" || name === "ReadonlyArray";

    this.#addForm(path, isArray ? "array" : name);
    for (const [i, argument] of typeArguments.entries()) this.#addType(path + (isArray ? "[]" : `<${i}>`), argument);
  }
}
