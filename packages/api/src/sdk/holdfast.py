"""Reads and posts messages of a Holdfast facility. One file; needs Python 3.9 or later and no other package.

    import holdfast

    client = holdfast.Client("https://node1:7443", token=open("token").read(), ca="ca.pem", state="bot.json")
    client.send("alarms", "Pump 3 is hot", priority="urgent")
    for message in client.messages():
        if message.text == "status?":
            message.reply("All pumps run.")

Every node has this file at /sdk/holdfast.py. The token is made by `holdfast token create`, and `ca` is the node's /ca.pem.
"""
import base64, hashlib, json, logging, mimetypes, os, pathlib, random, re, secrets, socket, ssl, struct, time
import urllib.error, urllib.parse, urllib.request

__all__ = ["Client", "Message", "Refused"]

log = logging.getLogger("holdfast")

PASSING = {"busy", "rate-limited", "too-many", "shutting-down", "no-quorum", "disk-full"}
ANSWER_SECONDS = 20  # for a call
PART_BYTES = 4 * 1024 * 1024  # of a file in one request
SMALLEST_PART_BYTES = 32 * 1024  # after a proxy has rejected larger ones
SILENCE_SECONDS = 5  # until a node is asked whether it is there
MEMBERS_SECONDS = 600  # until a call reads the cluster's members again
UNIT_MS = {"ns": 1e-6, "us": 1e-3, "ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000, "w": 604_800_000, "y": 31_536_000_000}
DEADLINE_DAYS, SILENCE_DAYS, TAKE_DAYS = 7, 7, 366  # the longest deadline, maintenance silence and take of a duty role
SHELVE_HOURS = 12
PAUSES = [0.25, 0.5, 1, 2]  # between rounds in which no node could help; each varies by 50 %


class Refused(Exception):
    """A node's refusal. `code` is stable: see client-protocol.md."""

    def __init__(self, message, code):
        super().__init__(message)
        self.code = code


class _ProxyLimit(Refused):
    """A proxy limits the size of request bodies."""


class Message:
    """`channel`, `seq`, `text`, `sender`, `at` (seconds since 1970), `priority`, and `kind`: text, edit or delete of `target`, or notice.

    `format` is "plain" or "markdown". `mentions_me`: it mentions this program directly, by group or by @channel.

    `ack` is {"withinMs": …, "from": …} if it asks for acknowledgement. `alarm_key` and `is_all_clear` are as in `Client.send`.

    `is_imported`: it was imported from another chat server. `is_silenced`: it was sent during a maintenance silence.

    With a `lost_node` it is not certain who wrote it: it came through that edge node after somebody else may have had it.
    """

    def __init__(self, client, entry, channel, sender, mentions_me=False):
        self._client, self.channel_id, self.channel, self.sender = client, entry["channel"], channel, sender
        self.seq, self.text, self.kind, self.at = entry["seq"], entry["body"], entry["kind"], entry["at"] / 1000
        self.priority, self.target = entry.get("priority", "normal"), entry.get("target")
        self.lost_node = entry.get("lostNode")
        data = entry.get("data", {})
        self.format, self.mentions_me = data.get("format", "plain"), mentions_me
        self.ack, self.alarm_key, self.is_all_clear = data.get("ack"), data.get("alarmKey"), data.get("allClear", False)
        self.is_imported = data.get("imported", False)
        self.is_silenced = data.get("silenced", False)
        self._replies = 0

    def reply(self, text, **options):
        """Answers in the same channel. Takes the options of `Client.send`.

        It is stored once, also when the program was killed in the middle and handles the message again.
        """
        self._replies += 1
        if self.seq == 0:  # queued at an edge node
            return self._client.send(self.channel_id, text, **options)
        options = {"id": f"{self.channel_id}.{self.seq}.{self._replies}", **options}
        return self._client.send(self.channel_id, text, reply=self.seq, **options)


class Client:
    """A program of the facility. It outlives the loss of a node, and of the network.

    url: address of a node, or a list of them; the first node that answers tells the other cluster members
    ca: file with the facility's certificate
    state: file in which it remembers how far it is, so that a restart neither loses nor repeats a message
    begin: where to begin in a channel the first time: "now", or at the "oldest" message
    """

    def __init__(self, url, token, ca=None, state=None, begin="now"):
        self.nodes = [url] if isinstance(url, str) else list(url)
        self.token, self.tls = token.strip(), ssl.create_default_context(cafile=ca)
        self._state = pathlib.Path(state) if state else None
        kept = json.loads(self._state.read_text()) if self._state and self._state.exists() else {}
        self._timeline, self._positions = kept.get("branch"), kept.get("places", {})
        self._begins_now, self._names, self._told = begin == "now", {}, None
        self._members_due = time.monotonic()

    def send(self, channel, text, priority=None, reply=None, id=None, files=(), timeout=None, format=None,
             ack=None, ack_from="all", alarm_key=None, all_clear=False, roll_call=False, thread_only=False,
             on_shift=False, each_role=False):
        """Posts a text into a channel, by its name. Returns {"seq": …} when a node has stored it for good.

        During an outage, an edge node queues it and returns {"seq": 0, "pending": True}.

        Until then it is repeated with the same id, which makes the facility store it once. Give your own `id` for an alarm that
        you may send again after a restart. `files` are ids that `upload` gave. After `timeout` seconds without an answer the last
        error is raised. With `format="markdown"`, clients render the text as Markdown.
        With `thread_only=True`, a reply appears only in its thread, unless it is urgent or an alarm.

        `ack="10m"` asks "all" recipients or "any" one (`ack_from`) for acknowledgement; the default priority is then "urgent" instead
        of "normal". Your messages with one `alarm_key` belong to one alarm, which `all_clear=True` closes.
        With `roll_call=True`, everyone answers "I am safe" or "I need help". `on_shift=True` asks only the members who hold a
        duty role, and `each_role=True` needs only 1 answer from each of the channel's duty roles.
        """
        if all_clear and not alarm_key:
            raise Refused("all_clear needs the alarm_key of the alarm.", "bad-request")
        value = {"channel": channel.lstrip("#"), "text": text, "id": id or secrets.token_hex(16)}
        value |= {"priority": priority} if priority else {}
        value |= {"reply": reply} if reply is not None else {}
        value |= {"threadOnly": True} if thread_only else {}
        value |= {"files": list(files)} if files else {}
        value |= {"format": format} if format else {}
        value |= {"ack": {"withinMs": _duration_ms(ack, DEADLINE_DAYS), "from": ack_from}} if ack is not None else {}
        if roll_call:
            if ack is None or ack_from != "all":
                raise Refused("A roll call needs a deadline in ack, and waits for everyone.", "bad-request")
            value["ack"]["rollCall"] = True
        if on_shift or each_role:
            if ack is None or ack_from != "all":
                raise Refused('on_shift and each_role need a deadline in ack, and ack_from "all".', "bad-request")
            if each_role and (roll_call or on_shift):
                raise Refused("each_role cannot be combined with roll_call or on_shift.", "bad-request")
            value["ack"]["onShift" if on_shift else "eachRole"] = True
        value |= {"alarmKey": alarm_key} if alarm_key else {}
        value |= {"allClear": True} if all_clear else {}
        return self._insist(lambda node: self._call(node, "messages.post", value), timeout)

    def acknowledge(self, channel, seq, timeout=None):
        """Acknowledges an alarm. Only people are recipients, so this needs a person's session token."""
        self._on_alarm("acknowledge", channel, seq, timeout)

    def remind(self, channel, seq, timeout=None):
        """Rings the recipients who have not acknowledged. Like `acks` and `cancel_alarm`, it is for the sender and the channel's managers."""
        self._on_alarm("remind", channel, seq, timeout)

    def cancel_alarm(self, channel, seq, timeout=None):
        """Closes an alarm: it stops ringing and does not escalate."""
        self._on_alarm("cancelAlarm", channel, seq, timeout)

    def clear_alarm(self, channel, seq, timeout=None):
        """Reports the fault of a taken alarm as fixed, so that it does not ring again."""
        self._on_alarm("clearAlarm", channel, seq, timeout)

    def hand_back(self, channel, seq, timeout=None):
        """Lets a taken alarm ring again for the other recipients, with a new deadline."""
        self._on_alarm("handBackAlarm", channel, seq, timeout)

    def escalate(self, channel, seq, timeout=None):
        """Makes the next escalation step of a ringing alarm due at once."""
        self._on_alarm("escalateAlarm", channel, seq, timeout)

    def mark_safe(self, channel, seq, person_id, remove=False, ends_help=False, revision=None, timeout=None):
        """Answers a roll call for the recipient with this `personId` from `acks`, or undoes that with `remove`."""
        self._submit("markSafe", channel, timeout, seq=seq, person=person_id, remove=remove or None, endsHelp=ends_help or None, shown=revision)

    def shelve(self, channel, seq, duration, reason, timeout=None):
        """Keeps the fault of an alarm from ringing for a duration such as "2h", up to 12 hours. Returns the ID for `end_silence`."""
        ms = _duration_ms(duration, SHELVE_HOURS, unit="h")
        found = self._query("alarms.list", timeout, channel=channel.lstrip("#"), seqs=[seq])["alarms"]
        if not found:
            raise Refused(f"There is no alarm {seq} in this channel.", "not-found")
        if "shelveKey" not in found[0]:
            raise Refused("You cannot shelve this alarm.", "forbidden")
        return self._submit("silence", channel, timeout, source=found[0]["from"], key=found[0]["shelveKey"], forMs=ms, reason=reason)

    def _on_alarm(self, operation, channel, seq, timeout):
        self._submit(operation, channel, timeout, seq=seq)

    def _submit(self, operation, channel, timeout, **fields):
        """Returns the operation's ID when a node has stored or queued it."""
        frame = _given(t=operation, id=secrets.token_hex(16), **fields)
        self._insist(lambda node: self._perform(node, channel.lstrip("#"), frame), timeout)
        return frame["id"]

    def _query(self, procedure, timeout, **fields):
        return self._insist(lambda node: self._call(node, procedure, _given(**fields), "GET"), timeout)

    def _change(self, procedure, value):
        """Sends it once, to the first node that answers, because a retry could apply it twice."""
        node = self._insist(lambda node: self._call(node, "auth.me", {}, "GET") and node, ANSWER_SECONDS)
        return self._call(node, procedure, value)

    def alarm_report(self, channel=None, days=None, from_=None, to=None, time_zone=None, timeout=None):
        """Alarm statistics: {"total": …, "days": […], "sources": […]}. Dates are "YYYY-MM-DD"; the default is 30 days in UTC."""
        given = {"channel": channel and channel.lstrip("#"), "days": days, "from": from_, "to": to, "timeZone": time_zone}
        value = {key: each for key, each in given.items() if each is not None}
        return self._insist(lambda node: self._call(node, "alarms.report", value, "GET"), timeout)

    def acks(self, channel, seq, timeout=None):
        """The recipients of an alarm: [{"person": …, "acknowledged": True or False, …}]."""
        value = {"channel": channel.lstrip("#"), "seq": seq}
        return self._insist(lambda node: self._call(node, "alarms.recipients", value, "GET"), timeout)["recipients"]

    def alarms(self, channel=None, all=False, timeout=None, taken=False, unacknowledged=False):
        """Open alarms, or with `all` also closed ones, newest first: [{"channel": …, "seq": …, "state": "ringing", …}].

        With `taken`, only those that were taken but not cleared. `unacknowledged` adds the cleared ones that nobody has acknowledged.
        """
        state = "taken" if taken else "all" if all else "unacknowledged" if unacknowledged else "open"
        return self._query("alarms.list", timeout, state=state, channel=channel.lstrip("#") if channel else None)["alarms"]

    def members(self, channel, offset=0, limit=50, timeout=None):
        """A page of a channel's members: {"rows": [{"person": …, "name": …, "delivered": …, "read": …}], "total": …}."""
        return self.receipts(channel, None, None, offset, limit, timeout)

    def receipts(self, channel, seq, state=None, offset=0, limit=50, timeout=None):
        """A page of a message's recipients, as from members(). state: "read", "delivered" or "waiting"."""
        given = {"channel": channel.lstrip("#"), "seq": seq, "state": state, "offset": offset, "limit": limit}
        value = {key: each for key, each in given.items() if each is not None}
        return self._insist(lambda node: self._call(node, "messages.receipts", value, "GET"), timeout)

    def add_pager(self, name):
        """Registers a phone with the ntfy app: {"url": …, "user": …, "password": …, …}. Needs a person's session token.

        It asks the first node once, because a retry could register a second pager.
        """
        return self._call(self.nodes[0], "pagers.add", {"name": name})

    def duty_roles(self, timeout=None):
        """All duty roles: [{"name": …, "people": [login names of the holders], "until": …, "next": …, …}]."""
        return self._query("duty.list", timeout)["roles"]

    def duty_calendar(self, role, start=None, days=7, timeout=None):
        """A role's "shifts", "overrides" and "days", from today or from a date such as "2027-03-01"."""
        return self._query("duty.calendar", timeout, role=role, days=days, **{"from": start})

    def take_duty(self, role, duration=None, timeout=None):
        """Takes a role for a duration such as "8h", or until the next planned handover. Changes of roles need a person's session token."""
        ms = None if duration is None else _duration_ms(duration, TAKE_DAYS)
        found = self.duty_calendar(role, days=1, timeout=timeout)["role"]
        self._submit("takeDuty", found["channel"]["id"], timeout, role=found["id"], forMs=ms)

    def release_duty(self, role, force=False, timeout=None):
        """Ends the user's take, if there is one. With `force`, a manager ends that of any holder."""
        found = self.duty_calendar(role, days=1, timeout=timeout)["role"]
        holder = found["holders"][0]["id"] if force and found["source"] == "taken" else None
        self._submit("releaseDuty", found["channel"]["id"], timeout, role=found["id"], holder=holder)

    def create_duty(self, name, channel, time_zone, ring_first=True):
        """Creates a role that is planned in a time zone such as "Europe/Berlin", and returns it."""
        return self._change("duty.create", {"name": name, "channel": channel.lstrip("#"), "timeZone": time_zone, "ringFirst": ring_first})

    def update_duty(self, role, name=None, time_zone=None, shifts=None):
        """`shifts` replaces the plan: [{"days": ["mon"], "from": "06:00", "to": "14:00", "people": ["anna"]}]."""
        return self._change("duty.update", _given(role=role, name=name, timeZone=time_zone, shifts=shifts))

    def remove_duty(self, role):
        """Removes a role with its plan and overrides."""
        self._change("duty.remove", {"role": role})

    def add_override(self, role, people, until, start=None):
        """Replaces the planned holders, and returns the override's ID. A time such as "2027-03-01 08:00" is in the role's time zone."""
        return self._change("duty.addOverride", _given(role=role, people=people, until=until, **{"from": start}))["id"]

    def remove_override(self, role, id):
        """Removes an override, so that the plan applies again."""
        self._change("duty.removeOverride", {"role": role, "id": id})

    def silences(self, channel=None, timeout=None):
        """The active maintenance silences: [{"id": …, "source": …, "alarmKey": …, "reason": …, "until": …, …}]."""
        return self._query("silences.list", timeout, channel=channel and channel.lstrip("#"))["silences"]

    def add_silence(self, channel, duration, reason, source=None, alarm_key=None, timeout=None):
        """Silences a program or device, an alarm key, or both, for a duration such as "2h". Returns the silence's ID.

        It is for the channel's managers. `source` is a name or ID; a program cannot look up names other than its own.
        """
        ms = _duration_ms(duration, SILENCE_DAYS)
        source = source and self._source_id(source, timeout)
        return self._submit("silence", channel, timeout, source=source, key=alarm_key, forMs=ms, reason=reason)

    def end_silence(self, channel, id, timeout=None):
        """Ends a silence early. Its open alarms ring."""
        self._submit("endSilence", channel, timeout, silence=id)

    def _source_id(self, source, timeout):
        if re.fullmatch(r"p_[0-9a-z]{20}", source):
            return source
        if (own := self._query("auth.me", timeout))["name"] == source:
            return own["personId"]
        for row in self._query("people.list", timeout, text=source, limit=500)["rows"]:
            if row["name"] == source:
                return row["id"]
        raise Refused(f'There is no program or device called "{source}".', "not-found")

    def escalation(self, channel, changes=None, timeout=None):
        """A channel's "steps", "ringFirst", "repeat", "clearWithinMs" and "allowsShelving", after replacing those in `changes`. Needs a manager's session token."""
        if changes:
            return self._change("alarmPolicy.set", {**changes, "channel": channel.lstrip("#")})
        return self._query("alarmPolicy.get", timeout, channel=channel.lstrip("#"))

    def mentions(self, limit=50, timeout=None):
        """The messages that mention this program, newest first; at most 500."""

        def read(node):
            found = self._call(node, "messages.mentions", {"limit": limit}, "GET")["mentions"]
            return [Message(self, entry, entry["channelTitle"], entry["fromName"], True) for entry in found]

        return self._insist(read, timeout)

    def react(self, channel, seq, emoji, remove=False, timeout=None):
        """Adds this program's reaction to a message, or removes it. Returns when a node has stored or queued it."""
        frame = {"t": "react", "id": secrets.token_hex(16), "seq": seq, "emoji": emoji, "remove": remove}
        self._insist(lambda node: self._perform(node, channel.lstrip("#"), frame), timeout)

    def notify(self, channel, level=None, timeout=None):
        """Sets the account's notification level for a channel: "all", "mentions" or "none". Returns the level; without one it only reads it."""
        frame = level and {"t": "prefer", "id": secrets.token_hex(16), "notify": level}
        before = self._insist(lambda node: self._perform(node, channel.lstrip("#"), frame), timeout)
        return level or before.get("preferences", {}).get("notify", "all")

    def thread(self, channel, seq, timeout=None):
        """The thread that contains the message `seq`, as a list of `Message`: its root and all replies, oldest first."""
        name = channel.lstrip("#")
        return self._insist(lambda node: self._thread(node, name, seq), timeout)

    def _thread(self, node, channel, seq):
        replies, page = [], {"more": True}
        while page["more"]:
            value = {"channel": channel, "seq": seq, "after": replies[-1]["seq"] if replies else 0, "limit": 200}
            page = self._call(node, "messages.thread", value, "GET")
            replies += page["replies"]
        entries = [page["root"], *replies] if page["root"] else replies
        return [Message(self, entry, channel, self._sender(node, entry)) for entry in entries]

    def search(self, query, limit=30, offset=0, time_zone=None, timeout=None):
        """Searches with words, phrases, -word and the filters from:, in:, has:file, before:, after: and on:. Returns {"hits": […], "more": …}.

        The hits are newest first. Dates are in `time_zone`, such as "Europe/Berlin"; by default at this computer's current UTC offset.
        """
        value = {"text": query, "filters": True, "timeZone": time_zone or time.strftime("%z"), "limit": limit, "offset": offset}
        return self._insist(lambda node: self._call(node, "messages.search", value, "GET"), timeout)

    def _perform(self, node, channel, frame):
        """Sends the frame, if there is one. Returns the channel as it was before."""
        with _Socket(node, self.tls) as link:
            found = [each for each in self._sign_in(link)["channels"] if channel in (each["id"], _name(each))]
            if not found:
                raise Refused(f'This program is not in channel "{channel}".', "not-found")
            if not frame:
                return found[0]
            link.send({**frame, "channel": found[0]["id"]})
            while (answer := link.receive()).get("id") != frame["id"]:
                pass
            if answer["t"] == "error":
                raise Refused(answer["message"], answer["code"])
            return found[0]

    def beat(self, timeout=None):
        """Records a heartbeat without posting."""
        self._insist(lambda node: self._call(node, "auth.me", {}, "GET"), timeout)

    def upload(self, path, timeout=None):
        """Uploads a file and returns its id, for `files` of `send`. An interrupted upload resumes at its offset."""
        upload_paths = {}
        with open(path, "rb") as file:
            size = os.fstat(file.fileno()).st_size
            return self._insist(lambda node: self._upload(node, file, size, upload_paths), timeout)

    def _insist(self, work, timeout):
        """Does it at whichever node can. That node is asked first from then on, so that a dead one delays only one call."""
        started, rounds = time.monotonic(), 0
        while True:
            for node in list(self.nodes):
                try:
                    result = work(node)
                except Refused as refusal:
                    if refusal.code not in PASSING:
                        raise
                    error = refusal
                    self._learn_members(node)
                except OSError as lost:
                    error = lost
                else:
                    self.nodes = [node] + [url for url in self.nodes if url != node]
                    self._learn_members(node)
                    return result
            if timeout is not None and time.monotonic() - started > timeout:
                raise error
            rounds = self._pause(rounds, error)

    def _learn_members(self, node):
        """It follows a call, so that it delays no alarm. The constructor cannot do it, because any use of the token is a heartbeat."""
        if time.monotonic() < self._members_due:
            return
        try:
            with _Socket(node, self.tls) as link:
                self._sign_in(link)
        except (OSError, Refused) as error:
            self._members_due = time.monotonic() + ANSWER_SECONDS
            log.debug("%s did not list the cluster's members: %s", node, error)

    def _sign_in(self, link, timeline=None):
        """Returns the frame `ready`, and remembers the cluster members that it lists."""
        link.receive("hello")
        link.send(_given(t="auth", token=self.token, client="holdfast.py", branch=timeline))
        ready = link.receive("ready")
        self.nodes = self.nodes + [url for url in ready.get("nodes", []) if url not in self.nodes]
        self._members_due = time.monotonic() + MEMBERS_SECONDS
        return ready

    def messages(self, all=False):
        """The new messages of others, for ever, one at a time; with `all` also edits, deletions, imported messages and what this program wrote.

        The next one comes when the loop asks for it, and only then this one counts as handled.
        """
        rounds = refusals = 0
        while True:
            for node in list(self.nodes):
                try:
                    for message in self._follow(node, all):
                        rounds = refusals = 0
                        yield message
                except Refused as refusal:
                    refusals += refusal.code not in PASSING
                    if refusals >= 3 * len(self.nodes):  # one alone may be behind, or have a wrong clock
                        raise
                    error = refusal
                except OSError as lost:
                    error = lost
            rounds = self._pause(rounds, error)

    def _pause(self, rounds, error):
        """Waits, and says what for when that has changed."""
        if str(error) != self._told:
            self._told = str(error)
            log.warning("No node is available: %s", error)
        time.sleep(PAUSES[min(rounds, len(PAUSES) - 1)] * random.uniform(0.5, 1.5))
        return rounds + 1

    def _call(self, node, procedure, value, method="POST"):
        text = json.dumps(value)
        query, body = (f"?input={urllib.parse.quote(text)}", None) if method == "GET" else ("", text.encode())
        headers = {"Content-Type": "application/json", "Authorization": f"Bearer {self.token}"}
        request = urllib.request.Request(f"{node}/trpc/{procedure}{query}", body, headers, method=method)
        try:
            with urllib.request.urlopen(request, context=self.tls, timeout=ANSWER_SECONDS) as answer:
                return json.load(answer)["result"].get("data")
        except urllib.error.HTTPError as refusal:
            try:
                error = json.load(refusal)["error"]
                refused = Refused(error["message"], error["data"]["holdfast"])
            except (ValueError, KeyError, TypeError):
                refused = _strange(refusal)
            raise refused from None

    def _upload(self, node, file, size, upload_paths):
        """Uses tus 1.0.0. `upload_paths` has the path of the upload at each node where it has started."""
        name, part_bytes = os.path.basename(file.name), PART_BYTES
        if node not in upload_paths:
            kind = mimetypes.guess_type(name)[0] or "application/octet-stream"
            about = {"Upload-Length": size, "Upload-Metadata": f"filename {_base64(name)},filetype {_base64(kind)}"}
            upload_paths[node] = self._transfer(node, "POST", "/files/uploads", about)["Location"]
        try:
            offset = int(self._transfer(node, "HEAD", upload_paths[node], {})["Upload-Offset"])
        except Refused:
            del upload_paths[node]
            raise ConnectionError(f"{node} no longer has the upload") from None
        while True:
            file.seek(offset)
            headers = {"Upload-Offset": offset, "Content-Type": "application/offset+octet-stream"}
            wanted = min(part_bytes, size - offset)
            part = file.read(wanted)
            if len(part) < wanted:
                self._transfer(node, "DELETE", upload_paths.pop(node), {})
                raise Refused(f"{name} changed during the upload, and was not sent.", "bad-request")
            try:
                offset = int(self._transfer(node, "PATCH", upload_paths[node], headers, part)["Upload-Offset"])
            except _ProxyLimit:
                if part_bytes <= SMALLEST_PART_BYTES:
                    raise
                part_bytes //= 2
            if offset >= size:
                return upload_paths[node].split("/")[-1]

    def _transfer(self, node, method, path, headers, body=None):
        headers = {"Authorization": f"Bearer {self.token}", "Tus-Resumable": "1.0.0", **{key: str(headers[key]) for key in headers}}
        request = urllib.request.Request(f"{node}{path}", body, headers, method=method)
        try:
            with urllib.request.urlopen(request, context=self.tls, timeout=ANSWER_SECONDS) as answer:
                return answer.headers
        except urllib.error.HTTPError as refusal:
            code = refusal.headers.get("Holdfast-Error")
            if refusal.code == 413 and not code:
                raise _ProxyLimit("A proxy in front of the node rejects uploads as too large (HTTP 413).", "too-large") from None
            raise (Refused(refusal.read().decode().strip(), code) if code else _strange(refusal)) from None

    def _follow(self, node, all):
        """Messages of one connection. Entries of a channel are 1, 2, 3, …; what is missing is asked for."""
        with _Socket(node, self.tls) as link:
            ready = self._sign_in(link, self._timeline)
            me, channels = ready["person"]["id"], {channel["id"]: channel for channel in ready["channels"]}
            groups = ready["person"].get("groups", [])
            self._begin(ready, channels)
            heads, asked, fresh = {id: channel["head"] for id, channel in channels.items()}, False, set()
            while True:
                behind = [id for id, head in heads.items() if self._positions[id] < head]
                if behind and not asked:
                    link.send({"t": "history", "id": 1, "channel": behind[0], "after": self._positions[behind[0]], "limit": 200})
                    asked = True
                frame = link.receive()
                if frame["t"] == "page":
                    asked, id = False, frame["channel"]
                    if id not in heads:
                        continue
                    # Retention may have removed what came before.
                    self._positions[id] = max(self._positions[id], frame["floor"] - 1)
                    heads[id] = max(heads[id], frame["head"])
                elif frame["t"] == "channel" and frame["change"] == "removed":
                    heads.pop(frame["channel"]["id"], None)
                elif frame["t"] == "channel":
                    channels[frame["channel"]["id"]] = channel = frame["channel"]
                    if channel["id"] not in self._positions:
                        fresh.add(channel["id"])
                        self._know(channel, has_begun=True)
                        self._save()
                    heads[channel["id"]] = max(channel["head"], heads.get(channel["id"], 0))
                elif frame["t"] == "groups":
                    groups = frame["groups"]
                elif frame["t"] == "resync":
                    link.send({"t": "sync", "since": {id: self._positions[id] for id in heads}})
                elif frame["t"] == "error" and frame.get("id") == 1:
                    raise Refused(frame["message"], frame["code"])
                for entry in frame.get("entries", [frame] if frame["t"] == "entry" else []):
                    id, seq = entry["channel"], entry["seq"]
                    if id not in heads:
                        continue
                    heads[id] = max(seq, heads[id])
                    if id in fresh and frame["t"] == "entry":  # the head of a new channel may count what comes right after it
                        self._positions[id] = min(self._positions[id], seq - 1)
                    fresh.discard(id)
                    if seq != self._positions[id] + 1:
                        continue
                    if all or (entry["kind"] == "text" and entry["from"] != me and not entry.get("data", {}).get("imported")):
                        yield Message(self, entry, _name(channels[id]), self._sender(node, entry), _mentions(entry, me, groups))
                    self._positions[id] = seq
                    self._save()

    def _begin(self, ready, channels):
        """Resumes at the saved positions. After a restore or recovery, it resumes at the last entry that both timelines share."""
        timeline = ready.get("branch")
        if self._timeline not in (None, timeline) and not ready.get("whole"):
            for id in self._positions:
                self._positions[id] = min(self._positions[id], channels.get(id, {}).get("shared", 0))
        for channel in channels.values():
            self._know(channel, has_begun=self._timeline is not None)
        self._timeline = timeline
        self._save()

    def _know(self, channel, has_begun):
        """A direct channel that is new to a program which has begun may have been written to while it was away."""
        position = channel["floor"] - 1
        if self._begins_now:
            is_news = has_begun and channel["kind"] == "direct"
            position = min(channel["head"], max(position, channel["delivered"])) if is_news else channel["head"]
        self._positions.setdefault(channel["id"], position)

    def _sender(self, node, entry):
        """Entries have the ids of people; the members of the channel have their names."""
        if entry["from"] not in self._names:
            try:
                members = self._call(node, "messages.marks", {"channel": entry["channel"]}, "GET")
            except (OSError, Refused):
                # The next message asks again.
                return entry["from"]
            self._names[entry["from"]] = entry["from"]
            self._names |= {member["person"]: member["name"] for member in members}
        return self._names[entry["from"]]

    def _save(self):
        """Replaces the file in one step, so that no crash leaves half of it."""
        if not self._state:
            return
        temporary = self._state.with_name(f"{self._state.name}.new")
        with open(temporary, "w") as file:
            json.dump({"branch": self._timeline, "places": self._positions}, file)
            file.flush()
            os.fsync(file.fileno())
        os.replace(temporary, self._state)


def _given(**fields):
    return {key: value for key, value in fields.items() if value is not None}


def _duration_ms(text, limit, unit="d"):
    """The grammar of contract/duration.ts, such as "10m", "2 h", "1h30m", "1.5h" and "90 seconds"."""
    word = r"(?i:[num]s|(?:sec(?:ond)?|min(?:ute)?|h(?:ou)?r|day|w(?:ee)?k|y(?:ea)?r)s?|[smhdwy])"
    part = rf"(\d{{1,12}}(?:\.\d{{1,9}}|,\d\d?)?)\s*(?!M\b)({word})(?![a-zA-Z])\s*"
    typed = str(text).strip()
    parts = re.findall(part, typed) if len(typed) <= 64 and not re.sub(part, "", typed) else []
    ms = round(sum(float(count.replace(",", ".")) * UNIT_MS.get(name.lower(), UNIT_MS.get(name[0].lower())) for count, name in parts))
    if not 1000 <= ms <= limit * UNIT_MS[unit]:
        raise Refused(f'"{text}" is not a valid duration. Give 1s to {limit}{unit}, such as 10m or 1h30m.', "bad-request")
    return ms


def _base64(text):
    return base64.b64encode(text.encode()).decode()


def _strange(answer):
    """Something before the node has answered, such as a proxy whose nodes restart: this passes."""
    return ConnectionError(f"{answer.url} did not return a valid Holdfast response: {answer}")


def _mentions(entry, me, groups):
    named = entry.get("data", {}).get("mentions", {})
    is_addressed = named.get("channel", False) or named.get("repliedTo") == me or me in named.get("people", []) or any(id in groups for id in named.get("groups", []))
    return is_addressed and entry["kind"] == "text" and entry["from"] != me


def _name(channel):
    return channel["name"] or "@" + channel["peer"]["name"]


class _Socket:
    """The little of a WebSocket (RFC 6455) that the protocol needs: text out, text in."""

    def __init__(self, node, tls):
        url = urllib.parse.urlsplit(node)
        plain = socket.create_connection((url.hostname, url.port or 443), timeout=SILENCE_SECONDS)
        try:
            self.socket = tls.wrap_socket(plain, server_hostname=url.hostname)
            self.frames, self.buffer = [], b""
            key = base64.b64encode(os.urandom(16)).decode()
            self.socket.sendall(
                f"GET /client/v1 HTTP/1.1\r\nHost: {url.netloc}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                f"Sec-WebSocket-Key: {key}\r\nSec-WebSocket-Version: 13\r\n\r\n".encode()
            )
            while b"\r\n\r\n" not in self.buffer:
                self._more()
            head, self.buffer = self.buffer.split(b"\r\n\r\n", 1)
            accept = base64.b64encode(hashlib.sha1(f"{key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11".encode()).digest())
            if b" 101 " not in head[:13] or accept not in head:
                raise ConnectionError(f"{node} refused the WebSocket connection: {head.splitlines()[0].decode()}")
        except BaseException:
            plain.close()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.socket.close()

    def send(self, frame):
        self._write(1, json.dumps(frame).encode())

    def receive(self, wanted=None):
        """The next frame, or the next of the type `wanted`. Raises the refusal that ends the connection."""
        while True:
            while not self.frames:
                value = json.loads(self._message())
                self.frames = value if isinstance(value, list) else [value]
            frame = self.frames.pop(0)
            if frame["t"] == "error" and frame.get("fatal"):
                raise Refused(frame["message"], frame["code"])
            if wanted in (None, frame["t"]):
                return frame

    def _write(self, kind, data):
        mask, size = os.urandom(4), len(data)
        if size < 126:
            head = struct.pack("!BB", 0x80 | kind, 0x80 | size)
        elif size < 65536:
            head = struct.pack("!BBH", 0x80 | kind, 0x80 | 126, size)
        else:
            head = struct.pack("!BBQ", 0x80 | kind, 0x80 | 127, size)
        self.socket.sendall(head + mask + bytes(byte ^ mask[i % 4] for i, byte in enumerate(data)))

    def _message(self):
        parts = []
        while True:
            first, second = self._read(2)
            kind, size = first & 15, second & 127
            if size > 125:
                size = int.from_bytes(self._read(2 if size == 126 else 8), "big")
            data = self._read(size)
            if kind == 8:
                raise ConnectionError("the node closed the connection")
            if kind == 9:
                self._write(10, data)
            elif kind < 3:
                parts.append(data)
                if first & 128:
                    return b"".join(parts)

    def _more(self):
        data = self.socket.recv(65536)
        if not data:
            raise ConnectionError("the connection to the node was lost")
        self.buffer += data

    def _read(self, size):
        """Waits for as long as the node is there: a silent one is asked, and given up when it does not answer."""
        asked = False
        while len(self.buffer) < size:
            try:
                self._more()
                asked = False
            except socket.timeout:
                if asked:
                    raise
                self._write(9, b"")
                asked = True
        data, self.buffer = self.buffer[:size], self.buffer[size:]
        return data
