"""What the nightly run remembers of each part, and its table."""

import hashlib
import json
import subprocess
from collections import Counter
from dataclasses import asdict, dataclass
from enum import StrEnum
from pathlib import Path

from pipeline.stage import ROOT, StageRun

DETAIL_WIDTH = 160


class Verdict(StrEnum):
    PASSED = "passed"
    FAILED = "failed"
    # No test has failed, but some were skipped.
    PARTLY_RUN = "partly run"
    NOT_RUN = "not run"


@dataclass(frozen=True)
class Night:
    """What all parts of one run share."""
    commit: str
    seed: int
    is_quick: bool

    def size(self, full: int, quick: int) -> int:
        return quick if self.is_quick else full


@dataclass(frozen=True)
class Result:
    verdict: Verdict
    detail: str
    night: Night | None = None
    seconds: float = 0

    def save(self, folder: Path, name: str) -> None:
        """Each part has its own file, which appears whole, so that runs of different parts can share a folder."""
        draft = folder / f"{name}.draft"
        draft.write_text(json.dumps(asdict(self)) + "\n")
        draft.replace(folder / f"{name}.json")

    def covers(self, night: Night) -> bool:
        """Whether the part has passed on the same sources, at this size or a larger one."""
        if self.verdict != Verdict.PASSED or not self.night:
            return False
        return self.night.commit == night.commit and (night.is_quick or not self.night.is_quick)


def load(folder: Path, name: str) -> Result:
    path = folder / f"{name}.json"
    if not path.exists():
        return Result(Verdict.NOT_RUN, "no result is recorded")
    fields = json.loads(path.read_text())
    return Result(Verdict(fields["verdict"]), fields["detail"], Night(**fields["night"]), fields["seconds"])


def judge(run: StageRun) -> tuple[Verdict, str]:
    if run.failed:
        return Verdict.FAILED, f"{run.passed} passed, {len(run.failed)} failed: {run.failed[0]}"
    if not run.passed:
        return Verdict.NOT_RUN, run.skipped[0] if run.skipped else "no test ran"
    if run.skipped:
        return Verdict.PARTLY_RUN, f"{run.passed} passed, {len(run.skipped)} skipped: {run.skipped[0]}"
    return Verdict.PASSED, f"{run.passed} passed"


def present_commit() -> str:
    """The commit, followed by a digest of the changes to tracked files if there are any."""
    commit = subprocess.check_output(["git", "rev-parse", "--short=8", "HEAD"], cwd=ROOT, text=True).strip()
    changes = subprocess.check_output(["git", "diff", "HEAD"], cwd=ROOT)
    return f"{commit}+{hashlib.sha256(changes).hexdigest()[:6]}" if changes else commit


def table(results: dict[str, Result]) -> str:
    """Markdown with aligned columns, which reads well in a terminal too."""
    rows = [["part", "result", "size", "minutes", "commit", "seed", "detail"], ["---"] * 7]
    for name, result in results.items():
        facts = [""] * 4
        if night := result.night:
            facts = ["quick" if night.is_quick else "full", f"{result.seconds / 60:.1f}", night.commit, str(night.seed)]
        detail = " ".join(result.detail.split())[:DETAIL_WIDTH].replace("|", r"\|")
        rows.append([name, result.verdict, *facts, detail])
    widths = [max(map(len, column)) for column in zip(*rows)]
    widths[-1] = 0
    lines = [f"| {' | '.join(cell.ljust(width) for cell, width in zip(row, widths))} |" for row in rows]
    counts = Counter(result.verdict for result in results.values())
    return "\n".join([*lines, "", ", ".join(f"{counts[verdict]} {verdict}" for verdict in Verdict)])
