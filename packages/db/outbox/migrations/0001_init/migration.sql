-- 0.2.0 and 0.3.0 create the same tables without recording a migration, so every statement is conditional.
CREATE TABLE IF NOT EXISTS waiting (n INTEGER PRIMARY KEY AUTOINCREMENT, personNo INTEGER NOT NULL, channelNo INTEGER NOT NULL, clientId TEXT NOT NULL,
  command TEXT NOT NULL, at INTEGER NOT NULL, isUrgent INTEGER NOT NULL, proof TEXT, writer TEXT, UNIQUE (personNo, clientId)) STRICT;
CREATE INDEX IF NOT EXISTS urgent ON waiting (personNo, channelNo, n) WHERE isUrgent = 1;
CREATE TABLE IF NOT EXISTS voice (tokenHash TEXT PRIMARY KEY, personNo INTEGER NOT NULL, proof TEXT, nonce TEXT NOT NULL) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS ended (tokenHash TEXT PRIMARY KEY, personNo INTEGER NOT NULL) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS moved (channelNo INTEGER, personNo INTEGER, PRIMARY KEY (channelNo, personNo)) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS carried (no INTEGER PRIMARY KEY, id TEXT NOT NULL) STRICT;
CREATE TABLE IF NOT EXISTS withdrawn (personNo INTEGER, clientId TEXT, deletion INTEGER NOT NULL, PRIMARY KEY (personNo, clientId)) STRICT, WITHOUT ROWID;
