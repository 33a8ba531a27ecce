package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"golang.org/x/tools/txtar"
)

const pythonProject = `
-- pyproject.toml --
[project]
name = "posnet-client"
[project.entry-points.pytest11]
posnet = "posnet._plugin"
-- src/posnet/__init__.py --
from ._core import Block, Client, RejectedError
__all__ = ["Block", "Client", "RejectedError"]
-- src/posnet/testing.py --
def start(name): ...
-- src/posnet/_core.py --
class PosnetError(Exception):
    def __init__(self, code, *details):
        self.reason = code
class RejectedError(PosnetError): ...

@dataclass(frozen=True)
class Block:
    height: int
    raw: dict = field(repr=False)

class Client:
    def send(self, key, amount, data=b"", *, wait=True, **more): ...
    @classmethod
    def dial(cls): ...
    def __enter__(self): ...
    def _retry(self): ...
-- src/posnet/_plugin.py --
@pytest.fixture
def network(request): ...
def pytest_addoption(parser):
    parser.addoption("--program")
    parser.addini("timeout", "help")
def pytest_configure(config):
    config.addinivalue_line("markers", "spec(text): help")
`

func readPythonProject(t *testing.T, text string) *surface {
	files, err := txtar.FS(txtar.Parse([]byte(text)))
	must(t, err)
	source := t.TempDir()
	must(t, os.CopyFS(filepath.Join(source, "client", "python"), files))

	f := features{}
	must(t, f.addPythonPackage(t.Context(), source))
	return &surface{features: f}
}

func TestPythonPackage(t *testing.T) {
	probe := exec.Command("python3", "-c", "import sys; sys.exit(sys.version_info < (3, 9))")
	if probe.Run() != nil && os.Getenv("CI") != "true" {
		t.Skip("Python 3.9 or later is not installed")
	}

	checkChanges(t, pythonProject, readPythonProject, map[string]change{
		"new method":      {"_retry", "retry", ""},
		"new parameters":  {"*, wait", "fee=0, *, memo='', wait", ""},
		"new default":     {"amount,", "amount=1,", ""},
		"new field":       {"repr=False)", "repr=False)\n    time: int = field(default=0)", ""},
		"new base":        {"class RejectedError(PosnetError)", "class Final(PosnetError): ...\nclass RejectedError(Final)", ""},
		"also positional": {"*, wait", "wait", ""},
		"private module":  {"_core", "_client", ""},
		"alias":           {"def start(name): ...", "def run(name): ...\nstart = run", ""},

		"distribution":       {"posnet-client", "posnet", "distribution posnet-client: removed"},
		"module":             {"testing.py", "_testing.py", "posnet.testing: removed"},
		"export":             {`"Block", `, "", "posnet.Block: removed"},
		"import":             {"import Block, ", "import ", "posnet.Block: removed"},
		"function":           {"def start", "def run", "posnet.testing.start: removed"},
		"special method":     {"__enter__", "enter", "Client.__enter__: removed"},
		"class method":       {"@classmethod", "", "Client.dial: kind changed"},
		"coroutine":          {"def send", "async def send", "Client.send: kind changed"},
		"constructor":        {"_retry(self)", "__init__(self, url)", "Client.__init__: required changed"},
		"parameter":          {"amount", "tokens", "Client.send(amount): removed"},
		"order":              {"key, amount", "amount, key", "Client.send(key): position changed"},
		"keyword only":       {`data=b"", *`, `*, data=b""`, "Client.send(data): position changed"},
		"positional only":    {"key,", "key, /,", "Client.send(key): keyword changed"},
		"required parameter": {"wait=True", "wait", "Client.send: required changed"},
		"further keywords":   {", **more", "", "Client.send(**): removed"},
		"field":              {"height", "index", "Block.height: removed"},
		"order of fields":    {"    height", "    time: int\n    height", "Block.__init__(height): position changed"},
		"required field":     {"repr=False)", "repr=False)\n    time: int = field()", "Block.__init__: required changed"},
		"hashability":        {"(frozen=True)", "", "Block: frozen changed"},
		"attribute of base":  {"self.reason", "self.code", "RejectedError.reason: removed"},
		"base":               {"(PosnetError)", "(Exception)", "RejectedError: bases changed"},
		"entry point":        {"posnet = ", "chain = ", "pytest11 posnet: removed"},
		"fixture":            {"pytest.fixture", `pytest.fixture(name="chain")`, "fixture network: removed"},
		"scope":              {"pytest.fixture", `pytest.fixture(scope="module")`, "fixture network: scope changed"},
		"option":             {"--program", "--binary", "option --program: removed"},
		"setting":            {"timeout", "limit", "setting timeout: removed"},
		"marker":             {"spec(", "manifest(", "marker spec: removed"},
	})
}
