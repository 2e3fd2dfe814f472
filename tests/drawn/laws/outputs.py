"""Laws that require all commands and formats to show the same figures."""
import re
from collections.abc import Iterator

from laws.case import Case, require
from laws.reading import figure
from laws.runner import law


@law()
def text_shows_the_metrics(case: Case) -> Iterator[str]:
    """The text of `run` shows `failover_ms` and `convergence_ms`, to three digits."""
    text = case.command("run", case.save("incident", case.incident))
    for label, name in ("Failover", "failover_ms"), ("Convergence", "convergence_ms"):
        block = " ".join("".join(re.findall(rf"^{label} .*(?:\n +.*)*", text, re.MULTILINE)).split())
        shown = [float(number) * {"ms": 1, "s": 1e3, "min": 6e4}[unit] for number, unit in re.findall(r"([\d.]+) (ms|s|min)\b", block)]
        value = case.result()["metrics"][name]
        if value and not any(abs(time - value) <= 0.005 * value for time in shown):
            yield f"{name} is {value:g}, but the text says: {block}"


@law()
def missed_objective_has_one_value(case: Case) -> Iterator[str]:
    """`run`, `explain`, JUnit's XML and the picture quote the same value for a missed objective."""
    require(figure(case.result(), "failover_ms") > 2 and not case.result()["harms"])
    file = case.save("limited", case.incident | {"objectives": {"failover_ms": "<= 1ms"}})
    texts = {"run": case.command("run", file), "explain": case.command("explain", file, "--runs", "1", "--jobs", "1")}
    case.command("test", file, "--quick", "--jobs", "1", "--junit", "junit.xml")
    case.command("plot", file, "--out", "plot")
    texts |= {"JUnit": (case.folder / "junit.xml").read_text(),
              "picture": "".join(script.read_text() for script in (case.folder / "plot").glob("*.gp"))}
    quoted = {where: {" ".join(value.split()) for value in re.findall(r"failover\\*_ms\s+was\s+([\d.]+\s+m?s)", text)}
              for where, text in texts.items()}
    if not quoted["run"] or any(found != quoted["run"] for found in quoted.values()):
        yield f"the quoted values are {quoted}"
