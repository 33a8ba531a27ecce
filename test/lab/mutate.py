"""Prints the mutants of a Python file as JSON: each has one changed operator or constant, or lacks one statement."""

import ast
import copy
import json
import sys
from collections.abc import Iterator

# These only start the server.
SKIPPED = {"main", "run"}

OPERATORS = {
    ast.GtE: [ast.Gt, ast.Eq, ast.LtE],
    ast.LtE: [ast.Lt, ast.Eq, ast.GtE],
    ast.Eq: [ast.NotEq],
    ast.NotIn: [ast.In],
    ast.IsNot: [ast.Is],
    ast.Add: [ast.Sub],
    ast.Sub: [ast.Add, ast.Mult],
    ast.And: [ast.Or],
    ast.Or: [ast.And],
}
FUNCTIONS = {"max": "min", "min": "max", "sum": "len"}


def changed(node: ast.AST, **fields: object) -> ast.AST:
    node = copy.copy(node)
    vars(node).update(fields)
    return node


def constants(value: object) -> list[object]:
    if isinstance(value, bool):
        return [not value]
    if isinstance(value, int):
        return [value - 1, value + 1]
    if isinstance(value, str):
        return [value + "x"]
    return [0] if value is None else []


def replacements(node: ast.AST) -> Iterator[ast.AST]:
    if isinstance(node, ast.Compare):
        yield from (changed(node, ops=[op()]) for op in OPERATORS.get(type(node.ops[0]), []))
    if isinstance(node, (ast.BinOp, ast.BoolOp)):
        yield from (changed(node, op=op()) for op in OPERATORS.get(type(node.op), []))
    if isinstance(node, ast.BinOp):
        yield from (node.left, node.right)
    if isinstance(node, ast.UnaryOp):
        yield node.operand
    if isinstance(node, (ast.If, ast.IfExp)):
        yield from (changed(node, test=ast.Constant(value)) for value in (True, False))
    if isinstance(node, ast.Constant):
        yield from (ast.Constant(value) for value in constants(node.value))
    if isinstance(node, ast.Name) and node.id in FUNCTIONS:
        yield changed(node, id=FUNCTIONS[node.id])
    if isinstance(node, (ast.Assign, ast.AnnAssign, ast.Expr, ast.Return, ast.Raise)):
        yield ast.Pass()


class Replace(ast.NodeTransformer):
    def __init__(self, old: ast.AST, new: ast.AST) -> None:
        self.old = old
        self.new = new

    def visit(self, node: ast.AST) -> ast.AST:
        return self.new if node is self.old else self.generic_visit(node)


def targets(tree: ast.AST) -> Iterator[tuple[str, ast.AST]]:
    for function in ast.walk(tree):
        if isinstance(function, ast.FunctionDef) and function.name not in SKIPPED:
            for statement in function.body:
                yield from ((function.name, node) for node in ast.walk(statement))


def first_line(node: ast.AST) -> str:
    return ast.unparse(node).splitlines()[0]


def mutants(source: str) -> Iterator[dict[str, str]]:
    for position, (function, original) in enumerate(targets(ast.parse(source))):
        for choice, replacement in enumerate(replacements(original)):
            tree = ast.parse(source)
            _, node = list(targets(tree))[position]
            tree = Replace(node, list(replacements(node))[choice]).visit(tree)

            place = f"{function}, line {original.lineno}:{original.col_offset}"
            yield {"name": f"{place}: {first_line(original)} -> {first_line(replacement)}", "source": ast.unparse(tree)}


with open(sys.argv[1], encoding="utf-8") as file:
    json.dump(list(mutants(file.read())), sys.stdout)
