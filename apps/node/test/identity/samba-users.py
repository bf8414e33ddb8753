"""Adds users and groups to a provisioned domain: python3 samba-users.py smb.conf < content.json"""
import json
import sys

import ldb
from samba.auth import system_session
from samba.param import LoadParm
from samba.samdb import SamDB

content = json.load(sys.stdin)
settings = LoadParm()
settings.load(sys.argv[1])
db = SamDB(session_info=system_session(), lp=settings)
container = f"CN=Users,{db.domain_dn()}"
dns = {}


def add(name, common_name, attributes):
    dn = ldb.Dn(db, f"CN=x,{container}")
    dn.set_component(0, "CN", common_name)
    dns[name] = str(dn)
    db.add({"dn": dns[name], "sAMAccountName": name, **attributes})


db.transaction_start()
for user in content["users"]:
    add(user["name"], user["displayName"], {
        "objectClass": "user",
        "displayName": user["displayName"],
        "unicodePwd": f'"{user["password"]}"'.encode("utf-16-le"),
        "userAccountControl": "514" if user.get("isDisabled") else "512",
    })
# Hashing passwords is slow, so these users have none (544: normal account, no password required).
for name in content["crew"]:
    add(name, name, {"objectClass": "user", "userAccountControl": "544"})
for name, members in content["groups"].items():
    add(name, name, {"objectClass": "group", **({"member": [dns[each] for each in members]} if members else {})})
db.transaction_commit()
