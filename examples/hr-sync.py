"""Keeps the members as the personnel department has them: adds people who are new, suspends those who have left.

holdfast person add hr --service --role helpdesk --password-file hr.password      once, by an owner
python3 hr-sync.py https://NODE:7443 people.csv                                   each night; columns name and displayName
The file hr.password and the node's /ca.pem lie beside it. Somebody who comes back is let in again by hand.
The header is the first line; commas, semicolons or tabs separate the cells. A malformed file changes nothing.
"""
import csv
import io
import json
import re
import subprocess
import sys
import unicodedata


def holdfast(*words):
    done = subprocess.run(["holdfast", *words], check=True, stdout=subprocess.PIPE, encoding="utf-8")
    return [line for line in done.stdout.split("\n") if line]


def stored(name):
    """A login name as the node stores it: "Night Watch" is night-watch."""
    name = re.sub("[\u200c\u200d]", "", unicodedata.normalize("NFC", name))
    return "-".join(name.split()).lower().replace("i\u0307", "i")


def read_people(file):
    """Display names by login name. A misread row would suspend somebody, so any doubt ends the program."""
    with open(file, "rb") as source:
        data = source.read()
    try:
        text = data.decode("utf-16" if data[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig")
    except UnicodeError:
        sys.exit(f'{file} is not Unicode: save it as "CSV UTF-8".')
    header = re.match("[^\r\n]*", text)[0]
    rows = csv.reader(io.StringIO(text, newline=""), delimiter=max(",;\t", key=header.count), strict=True)
    people = {}
    try:
        titles = [re.sub(r"[\s_-]", "", title).lower() for title in next(rows, [])]
        if titles.count("name") != 1 or titles.count("displayname") != 1:
            raise csv.Error("the header must have the columns name and displayName, once each")
        for cells in rows:
            if not "".join(cells).strip():
                continue
            row = dict(zip(titles, cells))
            name = stored(row.get("name", ""))
            if "".join(cells[len(titles):]).strip() or "displayname" not in row:
                raise csv.Error(f"the row has {len(cells)} cells, but the header has {len(titles)}")
            if not name or name in people:
                raise csv.Error("the name is missing or repeated")
            people[name] = row["displayname"].strip() or name
    except csv.Error as error:
        sys.exit(f"{file}, line {rows.line_num}: {error}.")
    return people


node, file = sys.argv[1:]
wanted = read_people(file)
if not wanted:
    sys.exit(f"{file} is empty: that would suspend everybody.")
holdfast("login", "--url", node, "--user", "hr", "--password-file", "hr.password", "--ca", "ca.pem")
people = [json.loads(line) for line in holdfast("person", "list", "--json")]
changes = []
for person in people:
    is_member = person["role"] == "member" and person["kind"] == "person"
    if is_member and person["status"] == "active" and stored(person["name"]) not in wanted:
        changes.append(["suspend", person["name"]])
for name in sorted(wanted.keys() - {stored(person["name"]) for person in people}):
    changes.append(["add", f"--display-name={wanted[name]}", "--", name])
# One refused change must not block the others.
failed = []
for change in changes:
    try:
        holdfast("person", *change)
    except subprocess.CalledProcessError:
        failed.append(change[-1])
if failed:
    sys.exit(f"These people were not added or suspended: {', '.join(failed)}.")
