"""usage: python_api.py PROJECT

Prints the interface of a Python project as JSON, in the form of the type features in features.go.
It parses the source instead of importing it, so that the project's dependencies need not be installed.
"""

from __future__ import annotations

import ast
import json
import re
import sys
from collections.abc import Iterator
from importlib.util import resolve_name
from pathlib import Path
from typing import NamedTuple

Features = Iterator[tuple[str, dict[str, str]]]

FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)


class Module(NamedTuple):
    package: str  # the base of relative imports
    tree: ast.Module


class Parameter(NamedTuple):
    name: str
    is_positional: bool = False
    is_keyword: bool = False
    is_required: bool = False


def is_public(name: str) -> bool:
    is_special = name.startswith("__") and name.endswith("__")
    return is_special or not name.startswith("_")


def declarations(body: list[ast.stmt]) -> Iterator[tuple[str, ast.stmt]]:
    for node in body:
        if isinstance(node, (ast.ClassDef, ast.FunctionDef, ast.AsyncFunctionDef)):
            yield node.name, node
        elif isinstance(node, ast.AnnAssign):
            yield ast.unparse(node.target), node
        elif isinstance(node, ast.Assign):
            yield from ((ast.unparse(target), node) for target in node.targets)
        elif isinstance(node, ast.ImportFrom):
            yield from ((alias.asname or alias.name, node) for alias in node.names)


def options(name: str, *expressions: ast.expr) -> dict[str, str] | None:
    """Returns the keyword arguments of the decorator or call with this name, or None if there is none."""
    for node in expressions:
        call = node if isinstance(node, ast.Call) else ast.Call(node, [], [])
        if ast.unparse(call.func).split(".")[-1] == name:
            return {str(keyword.arg): ast.unparse(keyword.value).strip("'") for keyword in call.keywords}

    return None


def function_parameters(args: ast.arguments) -> Iterator[Parameter]:
    positional = args.posonlyargs + args.args
    required_count = len(positional) - len(args.defaults)

    for index, arg in enumerate(positional):
        yield Parameter(arg.arg, is_positional=True, is_keyword=arg in args.args, is_required=index < required_count)
    for arg, default in zip(args.kwonlyargs, args.kw_defaults):
        yield Parameter(arg.arg, is_keyword=True, is_required=default is None)

    # A new parameter before *args would take one of its values, so its position counts.
    if args.vararg:
        yield Parameter("*", is_positional=True)
    if args.kwarg:
        yield Parameter("**")


def field_parameters(cls: ast.ClassDef, dataclass: dict[str, str]) -> Iterator[Parameter]:
    for name, node in declarations(cls.body):
        if not isinstance(node, ast.AnnAssign) or "ClassVar" in ast.unparse(node.annotation):
            continue

        field = options("field", node.value) if node.value else {}
        has_default = field is None or "default" in field or "default_factory" in field
        settings = dataclass | (field or {})

        if settings.get("init") != "False":
            is_positional = settings.get("kw_only") != "True"
            yield Parameter(name, is_positional, is_keyword=True, is_required=not has_default)


def describe_signature(name: str, kind: str, parameters: list[Parameter]) -> Features:
    yield name, {"kind": kind, "required": ",".join(sorted(p.name for p in parameters if p.is_required))}

    positions = {p: str(index) for index, p in enumerate(p for p in parameters if p.is_positional)}
    for p in parameters:
        yield f"{name}({p.name})", {"position": positions.get(p, ""), "keyword": "true" if p.is_keyword else ""}


def describe_function(name: str, node: ast.FunctionDef | ast.AsyncFunctionDef, kind: str) -> Features:
    decorators = {ast.unparse(decorator).split(".")[-1] for decorator in node.decorator_list}
    if decorators & {"property", "cached_property", "setter"}:
        is_writable = "property" not in decorators
        yield name, {"kind": "attribute", "writable": "true" if is_writable else ""}
        return

    parameters = list(function_parameters(node.args))
    if kind == "method" and "staticmethod" not in decorators:
        parameters = parameters[1:]

    if decorators & {"classmethod", "staticmethod"}:
        kind = "function"  # callers need no instance
    if isinstance(node, ast.AsyncFunctionDef):
        kind = "async " + kind

    yield from describe_signature(name, kind, parameters)


def instance_attributes(cls: ast.ClassDef) -> Iterator[str]:
    for node in ast.walk(cls):
        if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store) and ast.unparse(node.value) == "self":
            yield node.attr


def describe_plugin(tree: ast.Module) -> Features:
    for node in ast.walk(tree):
        if isinstance(node, FUNCTIONS):
            fixture = options("fixture", *node.decorator_list)
            if fixture is not None:
                yield "pytest fixture " + fixture.get("name", node.name), {"scope": fixture.get("scope", "function")}
        elif isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute):
            yield from describe_registration(node.func.attr, node.args)


def describe_registration(method: str, args: list[ast.expr]) -> Features:
    """A computed name raises an error, so that it does not stay unguarded."""
    if method == "addoption":
        yield from (("pytest option " + ast.literal_eval(arg), {}) for arg in args)
    elif method == "addini":
        yield "pytest setting " + ast.literal_eval(args[0]), {}
    elif method == "addinivalue_line" and ast.literal_eval(args[0]) == "markers":
        yield "pytest marker " + re.split("[(:]", ast.literal_eval(args[1]))[0], {}


def read_strings(path: Path) -> Iterator[tuple[str, str, str]]:
    """Yields the table, key and value of each string in a TOML file. tomllib would require Python 3.11."""
    table = ""
    for line in path.read_text("utf-8").splitlines():
        if header := re.match(r"\s*\[(.+?)\]", line):
            table = header[1]
        elif pair := re.match(r"""\s*"?([\w.-]+)"?\s*=\s*["'](.*?)["']""", line):
            yield table, pair[1], pair[2]


class Project:
    def __init__(self, root: Path) -> None:
        self.root = root
        self.modules: dict[str, Module] = {}

        for path in (root / "src").rglob("*.py"):
            parts = path.relative_to(root / "src").with_suffix("").parts
            name = ".".join(parts).removesuffix(".__init__")
            self.modules[name] = Module(".".join(parts[:-1]), ast.parse(path.read_bytes(), str(path)))

    def describe(self) -> Features:
        for name, module in self.modules.items():
            if all(is_public(part) for part in name.split(".")):
                yield from self.describe_module(name, module)

        for table, key, value in read_strings(self.root / "pyproject.toml"):
            if (table, key) == ("project", "name"):
                yield "distribution " + value, {}
            if table.startswith(("project.entry-points.", "project.scripts", "project.gui-scripts")):
                yield f"{table} {key}", {}
            if table == "project.entry-points.pytest11":
                yield from describe_plugin(self.modules[value].tree)

    def describe_module(self, path: str, module: Module) -> Features:
        yield path, {"kind": "module"}

        declared = dict(declarations(module.tree.body))
        exports = declared.get("__all__")
        if isinstance(exports, (ast.Assign, ast.AnnAssign)) and exports.value:
            names = ast.literal_eval(exports.value)
        else:
            names = [name for name in declared if is_public(name) and not isinstance(declared[name], ast.ImportFrom)]

        for name in names:
            home, node = self.resolve(module, name)
            if isinstance(node, ast.ClassDef):
                yield from self.describe_class(f"{path}.{name}", home, node)
            elif isinstance(node, FUNCTIONS):
                yield from describe_function(f"{path}.{name}", node, "function")
            elif node and f"{path}.{name}" not in self.modules:
                yield f"{path}.{name}", {}

    def resolve(self, module: Module, name: str) -> tuple[Module, ast.stmt | None]:
        """Follows imports and aliases within the project, so that a definition can move."""
        node = dict(declarations(module.tree.body)).get(name)

        if isinstance(node, ast.Assign) and isinstance(node.value, ast.Name):
            home, target = self.resolve(module, node.value.id)
            return home, target or node

        if isinstance(node, ast.ImportFrom):
            origin = self.modules.get(resolve_name("." * node.level + (node.module or ""), module.package))
            original = next(alias.name for alias in node.names if (alias.asname or alias.name) == name)
            if origin and origin is not module:
                return self.resolve(origin, original)

        return module, node

    def lineage(self, module: Module, cls: ast.ClassDef) -> Iterator[ast.ClassDef]:
        """Yields the project's ancestors of a class and then the class, so that later members override earlier ones."""
        for base in reversed(cls.bases):
            home, node = self.resolve(module, ast.unparse(base))
            if isinstance(node, ast.ClassDef):
                yield from self.lineage(home, node)

        yield cls

    def describe_class(self, path: str, module: Module, cls: ast.ClassDef) -> Features:
        lineage = list(self.lineage(module, cls))
        bases = {ast.unparse(base) for ancestor in lineage for base in ancestor.bases}
        is_frozen = (options("dataclass", *cls.decorator_list) or {}).get("frozen") == "True"

        # A frozen dataclass can be the key of a dict.
        public_bases = ",".join(sorted(filter(is_public, bases)))
        yield path, {"kind": "class", "bases": public_bases, "frozen": "true" if is_frozen else ""}

        attribute = {"kind": "attribute", "writable": "" if is_frozen else "true"}
        members = {"__init__": describe_signature(f"{path}.__init__", "method", [])}
        fields: dict[str, Parameter] = {}

        for ancestor in lineage:
            dataclass = options("dataclass", *ancestor.decorator_list)
            if dataclass is not None:
                fields.update((p.name, p) for p in field_parameters(ancestor, dataclass))
                members["__init__"] = describe_signature(f"{path}.__init__", "method", list(fields.values()))

            declared = dict(declarations(ancestor.body))
            for name in filter(is_public, [*instance_attributes(ancestor), *declared]):
                node = declared.get(name)
                if isinstance(node, FUNCTIONS):
                    members[name] = describe_function(f"{path}.{name}", node, "method")
                else:
                    members[name] = iter([(f"{path}.{name}", attribute)])

        for features in members.values():
            yield from features


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    json.dump({"python " + name: attributes for name, attributes in Project(Path(sys.argv[1])).describe()}, sys.stdout)
