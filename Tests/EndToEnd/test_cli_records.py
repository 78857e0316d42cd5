# SPDX-License-Identifier: Apache-2.0
"""Records through the tool: files as people save them, partial failures, growing topics, typing at a terminal."""

import json
import os
import pty
import subprocess
import time

import pytest
from node import BINARIES, clean_environment
from test_clients import create
from waiting import PATIENCE, turns_until

TEXT = "ann,1\nMüller,2\n"
FORMS = {
    "crlf": TEXT.replace("\n", "\r\n").encode(),
    "old-mac": TEXT.replace("\n", "\r").encode(),
    "byte-order-mark": TEXT.encode("utf-8-sig"),
    "utf-16-little": b"\xff\xfe" + TEXT.encode("utf-16-le"),
    "utf-16-big": b"\xfe\xff" + TEXT.replace("\n", "\r\n").encode("utf-16-be"),
    "blank-lines": TEXT.replace("\n", "\n\n").encode() + b"   \n",
    "no-final-newline": TEXT.rstrip().encode(),
}


def values(node, topic):
    return node.myelin("topic", "consume", topic, "--format", "<%k|%v>").stdout


@pytest.mark.parametrize("form", FORMS)
def test_a_file_gives_the_same_records_however_it_was_saved(node, topic, tmp_path, form):
    create(node, topic)
    path = tmp_path / "people.csv"
    path.write_bytes(FORMS[form])
    told = node.myelin("topic", "produce", topic, "--key-separator", ",", "--file", str(path))
    assert told.stderr == ""
    assert values(node, topic) == "<ann|1><Müller|2>"


def test_a_file_in_an_old_encoding_is_refused_with_the_line_and_the_way_out(node, topic, tmp_path):
    create(node, topic)
    path = tmp_path / "people.csv"
    path.write_bytes(TEXT.encode("cp1252"))
    told = node.myelin("topic", "produce", topic, "--file", str(path), check=False)
    assert told.returncode == 1
    assert "line 2 is not UTF-8" in told.stderr and "iconv -f WINDOWS-1252 -t UTF-8" in told.stderr
    assert values(node, topic) == ""


def test_the_lines_that_are_not_stored_are_named_and_the_rest_can_be_sent(node, topic):
    create(node, topic, **{"max.message.bytes": "10000"})
    lines = [f"{number}" for number in range(1, 101)]
    lines[41] = "x" * 20_000
    told = node.myelin("topic", "produce", topic, "-o", "json", input="\n".join(lines), check=False)
    assert told.returncode == 1
    report = json.loads(told.stdout)
    missing = [line for one in report["failedLines"] for line in range(one["first"], one["last"] + 1)]
    assert 42 in missing and report["error"]["reason"] == "MESSAGE_TOO_LARGE"
    assert report["recordCount"] + report["failedRecordCount"] == report["lastLine"] == 100
    stored = node.myelin("topic", "consume", topic).stdout.split()
    assert stored == [line for number, line in enumerate(lines, 1) if number not in missing]


def test_following_reads_partitions_that_are_added(node, topic):
    create(node, topic)
    follower = subprocess.Popen(
        [BINARIES / "myelin", "--cluster", node.cluster, "topic", "consume", topic, "--follow", "--from", "earliest",
         "--max", "3"], stdout=subprocess.PIPE, text=True, env=clean_environment())
    try:
        node.myelin("topic", "produce", topic, "--value", "old")
        assert follower.stdout.readline() == "old\n"
        node.myelin("topic", "alter", topic, "--partitions", "2")
        node.myelin("topic", "produce", topic, "--value", "new", "--partition", "1")
        assert follower.stdout.readline() == "new\n"
        node.myelin("topic", "produce", topic, "--value", "old again", "--partition", "0")
        assert follower.stdout.readline() == "old again\n"
        assert follower.wait(PATIENCE) == 0
    finally:
        follower.kill()


def test_the_last_records_are_counted_where_compaction_left_gaps(node, topic):
    create(node, topic)
    for number in range(3):
        node.kcat("-P", "-t", topic, "-X", f"transactional.id={topic}", input=f"{number}\n")
    assert node.myelin("topic", "consume", topic, "--from", "-2").stdout == "1\n2\n"
    assert node.myelin("topic", "consume", topic, "--from", "-1", "--read-committed").stdout == "2\n"


def test_records_older_than_a_time_are_trimmed(node, topic):
    create(node, topic)
    node.myelin("topic", "produce", topic, "--value", "old")
    time.sleep(1.1)
    between = time.time_ns() // 1_000_000
    node.myelin("topic", "produce", topic, "--value", "new")
    assert "deleted 0 records" in node.myelin("topic", "trim", topic, "--before", "1h", "--yes").stdout
    assert "deleted 1 record " in node.myelin("topic", "trim", topic, "--before", f"@{between}", "--yes").stdout
    assert values(node, topic) == "<|new>"


def test_what_is_typed_at_a_terminal_is_answered(node, topic):
    create(node, topic)
    ours, theirs = pty.openpty()
    tool = subprocess.Popen(
        [BINARIES / "myelin", "--cluster", node.cluster, "topic", "produce", topic],
        stdin=theirs, stdout=theirs, stderr=theirs, env=clean_environment({"TERM": "dumb"}), close_fds=True)
    os.close(theirs)
    seen = b""

    def expect(text):
        nonlocal seen
        for _ in turns_until(lambda: text in seen, facts=lambda: seen):
            seen += os.read(ours, 4096)

    try:
        expect(b"One record a line; Ctrl-D ends.")
        os.write(ours, b"first\n")
        expect(b"partition 0, offset 0")
        os.write(ours, b"second\n")
        expect(b"partition 0, offset 1")
        os.write(ours, b"\x04")
        expect(b"produced 2 records")
        assert tool.wait(PATIENCE) == 0
        # Nothing was drawn over what was typed.
        assert b"\x1b" not in seen
    finally:
        tool.kill()
        os.close(ours)
    assert values(node, topic) == "<|first><|second>"


def test_it_is_said_what_a_record_waits_for(cluster, topic):
    cluster.create(topic, 1, 3, **{"min.insync.replicas": "3"})
    victim = next(one for one in (1, 2, 3) if one != cluster.leader(topic))
    addresses = ",".join(one["rpc"] for one in cluster.nodes("broker") if int(one["id"]) != victim)
    cluster.kill("broker", victim)
    tool = subprocess.Popen(
        [BINARIES / "myelin", "--cluster", addresses, "topic", "produce", topic, "--value", "x"],
        stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, env=clean_environment())
    try:
        line = tool.stderr.readline()
        assert "waiting for replicas" in line and f"{topic}-0" in line
    finally:
        cluster.begin("broker", victim)
    output, _ = tool.communicate(timeout=PATIENCE)
    assert tool.returncode == 0 and "produced 1 record" in output


@pytest.mark.parametrize("words", [
    "topic describe topic-", "--cluster {host} : {port} topic describe topic-",
    "topic describe --cluster = {host} : {port} topic-"])
def test_bash_completes_names_of_the_cluster(node, topic, words):
    """Bash gives completions the words as it takes them apart."""
    create(node, topic)
    typed = words.format(host="127.0.0.1", port=node.rpc_port)
    script = """
        source <("$MYELIN" completions bash)
        myelin() { "$MYELIN" "$@"; }
        COMP_WORDS=(myelin $TYPED); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        COMP_LINE="myelin $LINE"; COMP_POINT=${#COMP_LINE}
        complete=$(complete -p myelin); complete=${complete#*-F }
        ${complete% *} myelin topic- "${COMP_WORDS[COMP_CWORD - 1]}"
        printf '%s\\n' "${COMPREPLY[@]}"
    """
    told = subprocess.run(
        ["bash", "-c", script], capture_output=True, text=True, timeout=PATIENCE,
        env=clean_environment({
            "MYELIN": str(BINARIES / "myelin"), "TYPED": typed,
            "LINE": typed.replace(" : ", ":").replace(" = ", "="),
            **({} if "--cluster" in words else {"MYELIN_CLUSTER": node.cluster})}))
    assert topic in told.stdout.split(), told.stderr
