# Recorded from release 0.4.0 by `npm run release:replay`. Do not edit.

first start:
  - run: holdfast init --data ./var/lib/holdfast --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --admin-password-file pw --json
    exit: 0
    output:
      - { nodeId: <n_id>, host: kaldvik-1.port-of-kaldvik.internal, caFingerprint: <fingerprint>, recoveryCodes: [ <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code> ] }
  - run: start holdfast serve --data ./var/lib/holdfast
    exit: 0
  - run: holdfast login --url https://localhost:7443 --user ingrid --password-file pw --ca ca.pem --json && session
    exit: 0
    output:
      - { url: https://localhost:7443, profile: default, person: { id: <p_id>, name: ingrid, displayName: ingrid, role: owner }, sessionId: <s_id>, expiresAt: <now+30d>, binding: pending, deviceId: <d_id> }
  - run: holdfast person add sigrid --display-name "Sigrid Nygård" --role member --password-file pw --json
    exit: 0
    output:
      - { id: <p_id>, name: sigrid, displayName: Sigrid Nygård, role: member, kind: person, isProgram: false, status: active, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any> }
the machine's host name:
  - run: curl https://kaldvik-1:7443/ca.pem
    exit: 60
own format:
  - run: holdfast person import people.csv --json
    exit: 0
    output:
      - { added: [ { name: new-ola, password: <string> }, { name: new-tor, password: null } ], refused: [], skipped: [], passwords: people-passwords.csv }
  - run: accounts new-
    exit: 0
    output:
      - { name: new-ola, displayName: Ola Ås, role: member, kind: person, status: active }
      - { name: new-tor, displayName: "Berg, Tor", role: operator, kind: person, status: active }
column sAMAccountName:
  - run: holdfast person import account-column.csv --json
    exit: 0
    output:
      - { added: [ { name: aberg, password: <string> } ], refused: [], skipped: [], passwords: account-column-passwords.csv }
  - run: accounts 'Anna Berg'
    exit: 0
    output:
      - { name: aberg, displayName: Anna Berg, role: member, kind: person, status: active }
column username:
  - run: holdfast person import username-column.csv --json
    exit: 0
    output:
      - { added: [ { name: jonas, password: <string> } ], refused: [], skipped: [], passwords: username-column-passwords.csv }
  - run: accounts 'Jonas Lie'
    exit: 0
    output:
      - { name: jonas, displayName: Jonas Lie, role: member, kind: person, status: active }
column Rolle:
  - run: holdfast person import rolle.csv --json
    exit: 0
    output:
      - { added: [ { name: kroth, password: <string> }, { name: lwolf, password: <string> } ], refused: [], skipped: [], passwords: rolle-passwords.csv }
  - run: accounts kroth && accounts lwolf
    exit: 0
    output:
      - { name: kroth, displayName: Kai Roth, role: member, kind: person, status: active }
      - { name: lwolf, displayName: Lea Wolf, role: member, kind: person, status: active }
name of 3 words:
  - run: holdfast person import three-words.csv --json
    exit: 0
    output:
      - { added: [ { name: meng, password: <string> }, { name: gate-house-2, password: <string> } ], refused: [], skipped: [], passwords: three-words-passwords.csv }
  - run: accounts meng && accounts gate
    exit: 0
    output:
      - { name: meng, displayName: Mia Eng, role: member, kind: person, status: active }
      - { name: gate-house-2, displayName: gate-house-2, role: member, kind: person, status: active }
