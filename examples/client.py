#!/usr/bin/python3
"""A small client for Holdfast, written from docs/reference/client-protocol.md alone.

    curl -k https://10.0.0.2:7443/ca.pem | openssl x509 -out ca.pem    # compare: openssl x509 -noout -fingerprint -sha256 -in ca.pem
    client.py login ada --node https://10.0.0.2:7443 --ca ca.pem [--device "Ward display"] < password
    client.py tail                                  # what ada has not read, then what comes
    client.py send ops "Gate 4 is open"

Needs Python 3.11 and Debian's python3-websockets and python3-cryptography. What it has to remember is in the folder --home.
With --json it prints frames, one a line; `gap` and `undone` name entries that are no more. It ends with 1 when the nodes refuse
the person or the message. `tail` saves its position after it has printed, so a run that is killed in between loses nothing,
and the next run prints those entries again.
"""
import argparse, asyncio, base64, collections, contextlib, email.utils, getpass, hashlib, itertools, json, os, pathlib
import random, re, secrets, ssl, sys, time, urllib.error, urllib.parse, urllib.request
import websockets
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, utils

ELSEWHERE = {"no-quorum", "disk-full"}  # this node can store nothing, another one may
PASSING = {"busy", "rate-limited", "too-many", "shutting-down"} | ELSEWHERE


class Refused(Exception):
    def __init__(self, message, code):
        super().__init__(message)
        self.code = code


def write(path, value):
    """Replaces a file in one step, so that no crash leaves half of it."""
    text = json.dumps(value)
    if path.exists() and path.read_text() == text:
        return
    with path.with_suffix(".new").open("w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    os.replace(file.name, path)


# Signing in


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def proof(key, method, url, at, token=None, nonce=None):
    """Shows that this device has its key (DPoP, RFC 9449)."""
    point = key.public_key().public_numbers()
    x, y = (base64url(number.to_bytes(32, "big")) for number in (point.x, point.y))
    header = {"typ": "dpop+jwt", "alg": "ES256", "jwk": {"kty": "EC", "crv": "P-256", "x": x, "y": y}}
    claims = {"htm": method, "htu": url, "iat": int(at), "jti": secrets.token_urlsafe(16)}
    if token:
        claims["ath"] = base64url(hashlib.sha256(token.encode()).digest())
    if nonce:
        claims["nonce"] = nonce
    text = ".".join(base64url(json.dumps(part).encode()) for part in (header, claims))
    r, s = utils.decode_dss_signature(key.sign(text.encode(), ec.ECDSA(hashes.SHA256())))
    return f"{text}.{base64url(r.to_bytes(32, 'big') + s.to_bytes(32, 'big'))}"


class Api:
    """The procedures of a node. With the `key` of a device the session is bound to it, and each call needs a proof."""

    def __init__(self, node, tls, token=None, key=None, ahead=0):
        self.node, self.tls, self.token, self.key = node, tls, token, key
        self.ahead = ahead  # seconds of the node's clock before ours, which may be wrong

    def proof(self, method, procedure, **more):
        return proof(self.key, method, f"{self.node}/trpc/{procedure}", time.time() + self.ahead, **more)

    def call(self, method, procedure, value=None):
        headers = {"Content-Type": "application/json"}
        if self.token:
            headers["Authorization"] = f"{'DPoP' if self.key else 'Bearer'} {self.token}"
            if self.key:
                headers["DPoP"] = self.proof(method, procedure, token=self.token)
        text = json.dumps(value or {})
        query, body = (f"?input={urllib.parse.quote(text)}", None) if method == "GET" else ("", text.encode())
        request = urllib.request.Request(f"{self.node}/trpc/{procedure}{query}", body, headers, method=method)
        try:
            with urllib.request.urlopen(request, context=self.tls, timeout=20) as answer:
                self.ahead = email.utils.parsedate_to_datetime(answer.headers["Date"]).timestamp() - time.time()
                return json.load(answer)["result"].get("data")
        except urllib.error.HTTPError as refusal:
            error = json.load(refusal)["error"]
            raise Refused(error["message"], error["data"]["holdfast"]) from None

    def login(self, name, password):
        self.token = None
        signed = {"proof": self.proof("POST", "auth.login")} if self.key else {}
        session = self.call("POST", "auth.login", {"name": name, "password": password} | signed)
        if session["mustChange"]:
            raise Refused("Choose a password first, in a browser.", "must-change-password")
        self.token = session["token"]

    def enrol(self, name):
        """Makes a key for this device. From the next login on the session is bound to it."""
        nonce, key = self.call("POST", "devices.challenge")["nonce"], ec.generate_private_key(ec.SECP256R1())
        signed = proof(key, "POST", f"{self.node}/trpc/devices.enrol", time.time() + self.ahead, nonce=nonce)
        device = self.call("POST", "devices.enrol", {"name": name, "platform": sys.platform, "proof": signed})
        if device["status"] == "pending":
            print(f"Waiting until somebody approves {name}.", file=sys.stderr)
        while device["status"] == "pending":
            time.sleep(2)
            device = next(each for each in self.call("GET", "devices.mine") if each["id"] == device["id"])
        self.call("POST", "auth.logout")
        self.key = key


def login(args):
    password = getpass.getpass() if sys.stdin.isatty() else sys.stdin.readline().rstrip("\r\n")
    ca, pem = pathlib.Path(args.ca).read_text(), None
    api = Api(args.node[0], ssl.create_default_context(cadata=ca))
    api.login(args.name, password)
    if args.device:
        api.enrol(args.device)
        api.login(args.name, password)
        form = serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        pem = api.key.private_bytes(*form).decode()
    write(args.home / "session.json", {"nodes": args.node, "ca": ca, "token": api.token, "key": pem})


# Channels: nothing missed, nothing twice


def name_of(channel):
    return channel["name"] or channel["peer"]["name"]


class Channels:
    """How far the program is in each channel. `show` gets the entries; what `ready` and `take` return is to be sent."""

    def __init__(self, show, timeline, positions):
        self.show, self.timeline, self.positions = show, timeline, positions
        self.names, self.receipts_due, self.ids = {}, set(), itertools.count(1)

    def ready(self, ready):
        """Resumes at a node, which may be behind the previous one, or on another timeline after a restore."""
        self.heads, self.asked = {}, set()  # newest entries that the node has told of; questions without an answer
        channels, lost = {channel["id"]: channel for channel in ready["channels"]}, {}
        timeline = ready.get("branch", self.timeline)
        if self.timeline not in (None, timeline) and not ready.get("whole"):
            for id, position in self.positions.items():
                shared = channels[id]["shared"] if id in channels else 0
                if shared < position:
                    self.positions[id], lost[id] = shared, [shared + 1, position]
                    self.show({"t": "undone", "channel": id, "from": shared + 1, "to": position})
        self.timeline = timeline
        for channel in channels.values():
            self.know(channel)
        return self.sync(lost)

    def know(self, channel):
        """Begins with what the person has not read, and later where the program was."""
        id = channel["id"]
        self.names[id], self.heads[id] = name_of(channel), max(channel["head"], self.heads.get(id, 0))
        if channel["delivered"] < self.positions.setdefault(id, max(channel["read"], channel["floor"] - 1)):
            self.receipts_due.add(id)

    def ask(self, **frame):
        self.asked.add(id := next(self.ids))
        return frame | {"id": id}

    def sync(self, lost={}):
        ids, frames = list(self.heads), []
        for start in range(0, len(ids), 1000):
            some = ids[start : start + 1000]
            gone = {id: lost[id] for id in some if id in lost}
            frames.append(self.ask(t="sync", since={id: self.positions[id] for id in some}, lost=gone))
        return frames

    def take(self, frame):
        self.asked.discard(frame.get("id"))
        match frame["t"]:
            case "entry":
                self.entry(frame)
            case "page" if frame["channel"] in self.heads:
                id, first = frame["channel"], frame["floor"]
                if self.positions[id] + 1 < first:
                    self.show({"t": "gap", "channel": id, "from": self.positions[id] + 1, "to": first - 1})
                    self.positions[id] = first - 1
                for entry in frame["entries"]:
                    self.entry({"t": "entry"} | entry)
                self.heads[id] = max(frame["head"], self.heads[id])
            case "resync":
                return self.sync()
            case "branch":
                self.timeline = frame["branch"]
            case "channel" if frame["change"] == "removed":
                self.heads.pop(frame["channel"]["id"], None)
            case "channel":
                self.know(frame["channel"])
        behind = [id for id, head in self.heads.items() if self.positions[id] < head]
        if self.asked or not behind:
            return []
        return [self.ask(t="history", channel=behind[0], after=self.positions[behind[0]], limit=200)]

    def entry(self, entry):
        """Shows the next entry. One that comes early is not kept, but asked for when those before it are there."""
        id, seq = entry["channel"], entry["seq"]
        if id in self.heads:
            self.heads[id] = max(seq, self.heads[id])
            if seq == self.positions[id] + 1:
                self.show(entry)
                self.positions[id] = seq
                self.receipts_due.add(id)

    def receipts(self):
        some = [self.receipts_due.pop() for _ in range(min(200, len(self.receipts_due)))]
        return [{"t": "mark", "channel": id, "delivered": self.positions[id]} for id in some]


# Connections


class Node:
    def __init__(self, url):
        self.url, self.failures, self.retry_at = url, 0, 0

    def failed(self, error):
        print(f"{self.url}: {error or type(error).__name__}", file=sys.stderr)
        self.failures = min(self.failures + 1, 7)
        self.retry_at = time.monotonic() + random.uniform(0, min(30, 0.25 * 2**self.failures))


class Link:
    """A connection to a node. Frames come alone or in arrays."""

    def __init__(self, node, socket):
        self.node, self.socket, self.frames = node, socket, collections.deque()

    async def send(self, frames):
        if frames:
            await self.socket.send(json.dumps(frames))

    async def receive(self):
        while not self.frames:
            frames = json.loads(await self.socket.recv())
            self.frames.extend(frames if isinstance(frames, list) else [frames])
        frame = self.frames.popleft()
        if frame["t"] == "error" and frame.get("fatal"):
            raise Refused(frame["message"], frame["code"])
        return frame


class Client:
    """Stays connected to one of the nodes and does its `jobs` there, until one of them has an answer."""

    timeline = None

    def __init__(self, home):
        self.path = home / "session.json"
        self.session = json.loads(self.path.read_text())
        pem = self.session["key"]
        self.key = serialization.load_pem_private_key(pem.encode(), None) if pem else None
        self.tls = ssl.create_default_context(cadata=self.session["ca"])
        self.nodes = {url: Node(url) for url in self.session["nodes"]}
        self.stuck = asyncio.Event()  # set while the node can store nothing

    async def run(self):
        better = None
        while True:
            link = better or await self.find(self.nodes.values())
            self.writable(link.quorum)
            for url in link.ready.get("nodes", []):  # for the day when none of those that we know answers
                self.nodes.setdefault(url, Node(url))
            write(self.path, self.session | {"nodes": list(self.nodes)})
            jobs = [asyncio.create_task(job) for job in (self.move(link), *self.jobs(link))]
            try:
                done, _ = await asyncio.wait(jobs, return_when=asyncio.FIRST_COMPLETED)
                better = done.pop().result()
            except (websockets.ConnectionClosed, Refused) as error:
                better = link.node.failed(error)
            for job in jobs:
                job.cancel()
            await link.socket.close()
            if isinstance(better, dict):
                return better

    async def find(self, nodes, quorum=False):
        """Tries the nodes until one lets us in; with `quorum`, until one can store messages too."""
        refusals = 0
        while True:
            node = min(nodes, key=lambda node: node.retry_at)
            await asyncio.sleep(max(0, node.retry_at - time.monotonic()))
            try:
                link = await self.enter(node)
                if link.quorum or not quorum:
                    node.failures = 0
                    return link
                await link.socket.close()
                node.failed("can store nothing either")
            except (OSError, websockets.WebSocketException, Refused) as error:
                node.failed(error)
                refusals += isinstance(error, Refused) and error.code not in PASSING
                if refusals == 3 * len(self.nodes):  # one alone may be behind, or have a wrong clock
                    raise

    async def enter(self, node):
        url, token = f"{node.url}/client/v1", self.session["token"]
        options = {"compression": None, "ping_interval": 5, "ping_timeout": 6, "close_timeout": 1, "max_size": None}
        async with asyncio.timeout(min(15, 2 * 2**node.failures)):
            socket = await websockets.connect(url.replace("https", "wss", 1), ssl=self.tls, **options)
            try:
                link = Link(node, socket)
                hello = await link.receive()
                if hello["protocol"] != 1:
                    raise Refused("This node speaks another version: update it, or this program.", "protocol")
                auth = {"t": "auth", "token": token, "client": "client.py/1"}
                if self.key:
                    auth["proof"] = proof(self.key, "GET", url, hello["at"] / 1000, token, hello["nonce"])
                if self.timeline:
                    auth["branch"] = self.timeline
                await link.send([auth])
                while (frame := await link.receive())["t"] != "ready":
                    pass
                link.ready, link.ahead = frame, hello["at"] / 1000 - time.time()
                link.quorum = frame.get("quorum", True)
                return link
            except BaseException:
                socket.transport.abort()
                raise

    async def receive(self, link):
        """The next frame that is for the program. Notices, and errors that refuse no frame, are for people."""
        while "message" in (frame := await link.receive()) and "id" not in frame:
            print(frame["message"], file=sys.stderr)
            if frame["code"] == "quorum":
                self.writable(frame["level"] == "info")
        return frame

    def writable(self, yes):
        self.stuck.clear() if yes else self.stuck.set()

    async def move(self, link):
        """Fails over when this node is read-only, and keeps reading from it until another one accepts writes."""
        await self.stuck.wait()
        others = [node for node in self.nodes.values() if node is not link.node]
        return await (self.find(others, quorum=True) if others else asyncio.Future())


class Tail(Client):
    def __init__(self, home, as_json):
        super().__init__(home)
        self.json, self.names, self.positions_file = as_json, {}, home / "places.json"
        self.channels = Channels(self.show, *(json.loads(self.positions_file.read_text()) if self.positions_file.exists() else (None, {})))

    @property
    def timeline(self):
        return self.channels.timeline

    def jobs(self, link):
        return self.read(link), self.send_receipts(link)

    async def read(self, link):
        frames = self.channels.ready(link.ready)
        while True:
            if not any(frame["t"] in ("entry", "page") for frame in link.frames):
                write(self.positions_file, [self.channels.timeline, self.channels.positions])
            await link.send(frames)
            frame = await self.receive(link)
            if frame["t"] == "error":
                raise Refused(frame["message"], frame["code"])
            if frame["t"] in ("entry", "page") and not self.json:
                await self.learn(link, frame["channel"], frame.get("entries", [frame]))
            frames = self.channels.take(frame)

    async def send_receipts(self, link):
        while True:
            await asyncio.sleep(0.2)
            await link.send(self.channels.receipts())

    async def learn(self, link, channel, entries):
        """Looks up who wrote: entries have ids of people."""
        if unknown := {entry["from"]: entry["from"] for entry in entries if entry["from"] not in self.names}:
            self.names |= unknown
            api = Api(link.node.url, self.tls, self.session["token"], self.key, link.ahead)
            with contextlib.suppress(OSError, Refused):
                members = await asyncio.to_thread(api.call, "GET", "messages.marks", {"channel": channel})
                self.names |= {member["person"]: member["name"] for member in members}

    def show(self, frame):
        if self.json:
            return print(json.dumps(frame), flush=True)
        channel = self.channels.names.get(frame["channel"])
        if frame["t"] == "entry":
            when = time.strftime("%d %b %H:%M", time.localtime(frame["at"] / 1000))
            kind = "" if frame["kind"] == "text" else f" ({frame['kind']} {frame.get('target', '')})"
            text = f"{when} {channel} {frame['seq']} {self.names[frame['from']]}{kind}: {frame['body']}"
        else:
            text = f"{channel}: {frame['t']} {frame['from']} to {frame['to']}"
        print(re.sub(r"[\x00-\x1f\x7f-\x9f]", " ", text), flush=True)  # nobody's message controls this terminal


class Send(Client):
    def __init__(self, home, channel, text, id):
        super().__init__(home)
        self.channel, self.text, self.id = channel, text, id or f"{time.time_ns():x}-{secrets.token_hex(8)}"

    def jobs(self, link):
        return [self.send(link)]

    async def send(self, link):
        """Repeats the message until it is stored or refused for good: always with the same id, here and elsewhere."""
        ids = {name_of(channel): channel["id"] for channel in link.ready["channels"]}
        if self.channel not in ids:
            return {"t": "error", "code": "not-found", "message": f"You are in no channel {self.channel}."}
        pause = 0.1
        while True:
            await link.send([{"t": "send", "channel": ids[self.channel], "id": self.id, "body": self.text}])
            try:
                async with asyncio.timeout(8):
                    while (answer := await self.receive(link))["t"] not in ("ack", "error"):
                        pass
            except TimeoutError:
                answer = {"t": "error", "code": "no-quorum"}
            if answer["t"] == "ack" or answer["code"] not in PASSING:
                return answer
            if answer["code"] in ELSEWHERE:
                self.stuck.set()
            await asyncio.sleep(pause)
            pause = min(5, pause * 2)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--home", type=pathlib.Path, default=pathlib.Path.home() / ".holdfast-client")
    parser.add_argument("--json", action="store_true")
    commands = parser.add_subparsers(dest="command", required=True)
    command = commands.add_parser("login")
    command.add_argument("name")
    command.add_argument("--node", action="append", required=True, help="https://HOST:PORT; may be given again")
    command.add_argument("--ca", required=True, help="file with the facility's CA")
    command.add_argument("--device", help="enrol this device under a name")
    commands.add_parser("tail")
    command = commands.add_parser("send")
    command.add_argument("channel", help="name of a channel, or of a person")
    command.add_argument("text")
    command.add_argument("--id", help="the message's own id: however often it is sent, it is stored once")
    args = parser.parse_args()
    os.umask(0o077)
    args.home.mkdir(exist_ok=True)
    try:
        if args.command == "login":
            login(args)
        elif args.command == "tail":
            asyncio.run(Tail(args.home, args.json).run())
        else:
            answer = asyncio.run(Send(args.home, args.channel, args.text, args.id).run())
            if answer["t"] == "error":
                raise Refused(answer["message"], answer["code"])
            if args.json:
                print(json.dumps(answer))
    except Refused as refused:
        sys.exit(f"{refused} ({refused.code})")
    except KeyboardInterrupt:
        pass
    except BrokenPipeError:  # of `tail | head`
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())


if __name__ == "__main__":
    main()
