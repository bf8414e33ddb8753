/** Lists as offices and directories export them. */
import { expect, test } from 'vitest'
import { limits } from '../../contract/limits.ts'
import { passwordSheet, type ReadOptions, readPeopleFile } from '../people-file.ts'

const namesOf = (text: string, options?: ReadOptions) => {
  const { people, refused } = readPeopleFile(text, options)
  expect(refused).toEqual([])
  return people.map(({ person }) => `${person.name}=${person.displayName ?? ''}`).join(' | ')
}

test.each([
  ['name,displayName\r\na,A\r\nb,B\nc,C\rd,D', 'a=A | b=B | c=C | d=D'],
  ['Staff list,,\n,,\nname,displayName,role\ntia,Tia Alm,member', 'tia=Tia Alm'],
  ['\n\nUser\nname;displayName\ntia;Tia Alm', 'tia=Tia Alm'],
  ['Name:;Crew list\nDate:;2026\n\nLogin;Full name\ntia;Tia Alm', 'tia=Tia Alm'],
  ['#TYPE Selected.ADUser\r\n"Name","DisplayName"\r\n"psa","Per Sand"', 'psa=Per Sand'],
  ['Benutzername;Anzeigename\nJMüller;Jürgen Müller', 'jmüller=Jürgen Müller'],
  ['Username,Name,Role\nulund,Ulla Lund,member', 'ulund=Ulla Lund'],
  ['Name;Vorname;Anmeldename\nMüller;Anke;amueller', 'amueller=Anke Müller'],
  ['Name,First name,Login\nAnna Berg,Anna,aberg', 'aberg=Anna Berg'],
  ['Name, Vorname;Login\nBerg, Ida;iberg', 'iberg=Berg, Ida'],
  ['First name,Last name,User ID\nAnna,Berg,aberg', 'aberg=Anna Berg'],
  ['Name,UserPrincipalName\nAnna Berg,aberg@site.example', 'aberg=Anna Berg'],
  ['ID,Name,Display Name\n1041,ida,Ida Moe\np_7,ivar,Ivar Moe', 'ida=Ida Moe | ivar=Ivar Moe'],
  ['name, displayName\nanna, "Anna Berg"', 'anna=Anna Berg'],
  ['name,displayName\na,A\nname,displayName\nb,B\nTotal,2', 'a=A | b=B'],
  ['name,displayName,note\na,A,"first line\nsecond, with, commas"', 'a=A'],
  ['Login,Status\na,Active\nb,ausgeschieden\nc,On leave', 'a= | c='],
  ['Login,Employment status\na,Active\nb,Inactive (since May)\nc,Disabled account', 'a='],
  ['Login,Status [READ ONLY]\na,Active\nb,Suspended', 'a='],
  ['Name;Anzeigename;Benutzername\nMüller;Anke Müller;amueller', 'amueller=Anke Müller'],
  ['User,Department\nanna,Cranes', 'anna='],
  ['Login,Full name\na,A\nb,', 'a=A | b='],
  ['Login;Gesperrt\na;\nb;ja', 'a='],
  ['Username (required),Full name (optional)\nana,Ana Keller', 'ana=Ana Keller'],
  // Holdfast's own format.
  ['name,displayName,firstName\nABerg,Anna Berg,Anna', 'aberg=Anna Berg'],
  ['name,displayName,UPN\nABerg,Anna Berg,anna.berg@site.example', 'aberg=Anna Berg'],
  ['name,displayName\na,A\nBen,', 'a=A | ben='],
  ['name\nNight watch', 'night-watch='],
  ['name,displayName,sAMAccountName\naberg,Anna Berg,u10442', 'aberg=Anna Berg'],
  ['name,displayName,username\nJonas,Jonas Lie,u20553', 'jonas=Jonas Lie'],
  ['name,displayName,login\nABerg,Anna Berg,yes', 'aberg=Anna Berg'],
  ['name,displayName,firstName\nBerg,Anna Berg,Anna\nlie,,Jonas', 'berg=Anna Berg | lie='],
  ['name,displayName,role,password\nmeng,Mia Eng,member,\nGate house 2,,,', 'meng=Mia Eng | gate-house-2='],
  ['Name;Display Name;Team\na;A;\n\nNight watch;;\nSum;;', 'a=A | night-watch= | sum='],
  ['name,displayName,status,type\na,A,left,\nb,B,,Contact', 'b=B'],
  ['name,displayName,Enabled\na,A,perhaps\nb,B,\nc,C,True', 'a=A | b=B | c=C'],
  ['name,displayName,Status,Status\na,A,On leave,Trainee\nb,B,F,0', 'a=A | b=B'],
  ['name,displayName,userAccountControl\na,A?,4096\nb,B,66.048', 'a=A? | b=B'],
  ['name,role,team\nNight watch,member,Gate', 'night-watch='],
  // Similar titles in a directory's export.
  ['Name,DisplayName,SamAccountName,Enabled\nPer Sand,Per,psand,True\nOld,Old,old,False', 'psand=Per'],
  ['Name,Display Name\nNight watch,The watch\nABerg,', 'night-watch=The watch | aberg='],
  ['name,displayName,uid,phone,phone\nanna,Anna,u17,1,2', 'anna=Anna'],
  ['name,displayName\nanna,Anna,,\nben', 'anna=Anna | ben='],
])('%j is read as %s', (text, expected) => {
  expect(namesOf(text)).toBe(expected)
})

test.each([
  ['name,displayName,note\na,A,\nb,B,"Big" crane\nc,C,', 3, 'quote'],
  ['name,displayName\na,"A\nb,B', 2, 'quote'],
  ['name,displayName,note\na,A,"\nb,B,"\nc,C,', 2, 'joins the following rows'],
  ['name,displayName,note\na, "Berg, Ida"', 2, 'quote'],
  ['name\n"a\nb"', 2, 'quote'],
  ['name,displayName\na,A\nb\tB', 3, 'tab'],
  ['name,displayName\na,A\niberg,Berg, Ida', 3, '3 cells'],
  ['name,displayName,note\niberg,Berg, Ida,', 2, '4 cells'],
  ['Name,Display Name,Name\ndua,Dua Lie,Cranes', 1, 'same meaning'],
  ['Username,Login\na,b', 1, 'same meaning'],
  ['name,username\nanna,aberg', 1, 'could be the login name'],
  ['name,sAMAccountName\naberg,u10442', 1, 'could be the login name'],
  ['Name,Display Name,Username\nJonas,Jonas Lie,u20553', 1, 'could be the login name'],
  ['Login;Rolle\na;Member\nb;Operator', 3, 'would grant a staff role'],
  ['Username,Full name,Role\na,A,Welder\nb,B,Owner', 3, 'would grant a staff role'],
  ['name,role,password,username\nJonas,member,,u20553', 1, 'could be the login name'],
  ['Name;Vorname(n)\nMüller;Jürgen', 2, 'personal names'],
  ['anna,Berg,User\nben,Osei,Admin', 1, 'no header'],
  ['Name;Vorname\nMüller;Jürgen', 2, 'personal names'],
  ['Name;Vorname;Anzeigename\nMüller;Anke;Anke Müller', 2, 'personal names'],
  ['Name,Department\nAnna Berg,Cranes', 2, 'personal names'],
  ['Name, Vorname;Abteilung\nBerg, Ida;Kran', 1, 'no column has login names'],
  ['First name,Last name,E-mail\nAnna,Berg,a@site.example', 1, 'no column has login names'],
  ['Login;Rolle\na;Operator\nb;Kranführer', 3, 'not one of the roles'],
  ['name,displayName\na,A\ndisplayName,name\nB,b', 3, 'second header'],
  ['anna,Anna\nname,displayName\nzed,Zed', 1, 'above the header'],
  ['anna,Anna Berg\nben,Ben Osei', 1, 'no header'],
  ['', 1, 'empty'],
])('%j adds nobody, because of line %i: %s', (text, line, cause) => {
  expect(readPeopleFile(text)).toMatchObject({
    isRejected: true,
    people: [],
    refused: [{ line, why: expect.stringContaining(cause) }],
  })
})

test.each<[string, ReadOptions, string]>([
  ['name,displayName,Rolle\nkroth,Kai Roth,Operator', {}, 'member'],
  ['name,displayName,Rolle\nkroth,Kai Roth,Operator', { columns: { role: 'Rolle' } }, 'operator'],
  ['Login;Rolle\nkroth;Operator', { columns: { role: 'Rolle' } }, 'operator'],
  ['Login;Rolle\nkroth;Operator', { columns: { role: '' } }, 'member'],
  ['Login;Rolle\nkroth;Member', {}, 'member'],
  ['name,role\nkroth,Operator', {}, 'operator'],
  ['Name,Role\nkroth,Operator', {}, 'operator'],
  ['username,role\nkroth,operator', {}, 'operator'],
  ['Username,Role\nkroth,Operator', { columns: { role: 'Role' } }, 'operator'],
])('%j with %j grants the role %s', (text, options, role) => {
  expect(readPeopleFile(text, options).people).toMatchObject([{ person: { name: 'kroth', role } }])
})

test.each([...',;\t|'])('a header with too many %j names the column limit', (separator) => {
  expect(readPeopleFile(`name${`${separator}c`.repeat(200_000)}\na`).refused).toEqual([
    { line: 1, why: 'the row has more than 1000 columns' },
  ])
})

test.each([
  ['Enabled', 'True', 'False'],
  ['Active', '1', '0'],
  ['enabled', 't', 'f'],
  ['Disabled', '', 'x'],
  ['Disabled', '-', '✓'],
  ['Disabled', 'n/a', 'since March'],
  ['Suspended', 'Not suspended', 'yes'],
  ['Locked', 'Unlocked', 'Locked'],
  ['Disabled,Locked', 'no,no', 'no,yes'],
  ['nsAccountLock', 'FALSE', 'TRUE'],
  ['Enabled', 'yes', 'no (left)'],
  ['status', 'on leave', 'resigned'],
  ['Gesperrt', 'nein', '01.03.2026'],
  ['Aktiv', 'WAHR', 'FALSCH'],
  ['status', 'active', 'Account disabled'],
  ['userAccountControl', '66048', '66050'],
  ['Enabled,Status', 'True,Active', 'True,Terminated'],
])('the column %s skips a disabled person beside any titles', (title, active, disabled) => {
  for (const titles of ['name,displayName,role', 'Name,Display Name,Role', 'Login,Full name,role']) {
    const text = `${titles},${title}\nkari,Kari Lund,member,${active}\nleif,Leif Tveit,operator,${disabled}`
    expect(readPeopleFile(text), titles).toMatchObject({
      people: [{ person: { name: 'kari', displayName: 'Kari Lund' } }],
      skipped: [{ line: 3, why: '"leif" is a disabled account' }],
      refused: [],
      ignored: [],
    })
  }
})

test("beside Holdfast's own titles, the mapping shows the status column, and Passwort needs a choice", () => {
  const text = 'name,displayName,Passwort,Enabled\nkari,Kari Lund,seven ships at anchor,True'
  const file = readPeopleFile(text)
  expect(file).toMatchObject({ people: [{ isMade: true }], ignored: ['Passwort'] })
  expect(file.columns).toEqual({ name: 0, displayName: 1, status: 3 })
  const [chosen] = readPeopleFile(text, { columns: { password: 'Passwort' } }).people
  expect(chosen?.person.password).toBe('seven ships at anchor')
})

test('each unconfirmed staff role is named once', () => {
  expect(readPeopleFile('Login,Role\na,Operator\nb,Operator\nc,Owner').refused).toMatchObject([
    { line: 2, why: expect.stringContaining('"Operator"') },
    { line: 4, why: expect.stringContaining('"Owner"') },
  ])
})

test('a list above the row limit adds nobody', () => {
  expect(readPeopleFile(`name\n${'a\n'.repeat(limits.importRows)}`).refused).toEqual([
    { line: limits.importRows + 1, why: expect.stringContaining('more than 50000 rows') },
  ])
})

test.each([
  ['name,displayName\na,A\nA,Other', 'is already in line 2'],
  ['Login,Full name\na,A\nPrinted by the office', 'looks like a note'],
  ['Username,Name\naberg,Anna Berg\nCranes,', 'looks like a note'],
  ['Username,Name\naberg,Anna Berg\nNight shift,', 'looks like a note'],
  ['name,enabled\na,yes\nb,perhaps', 'neither yes nor no'],
  ['SamAccountName,Name\na,A\nb,J?rgen', '-Encoding UTF8'],
  ["sAMAccountName,displayName\na,A\nb,X'4aff'", 'unreadable characters'],
])('%j adds the first person and refuses the next line: %s', (text, cause) => {
  expect(readPeopleFile(text)).toMatchObject({
    people: [{ line: 2 }],
    refused: [{ line: 3, why: expect.stringContaining(cause) }],
  })
})

const german = "Name;Vorname;E-Mail\nO'Neil;Jürgen;j.oneil@site.example"

test.each<[string, ReadOptions, string]>([
  [german, { columns: { name: 'e-mail' } }, "j.oneil=Jürgen O'Neil"],
  [german, { columns: { name: 'first.last' } }, "jürgen.oneil=Jürgen O'Neil"],
  ['Name,Team\nAnna Berg,Cranes', { columns: { name: 'Name' } }, 'anna-berg=Anna Berg'],
  ['Name,Name\ndua,Cranes', { columns: { name: '#1' } }, 'dua='],
  [
    'Liste\nNavn;Bruker\nPer Sand;SITE\\psa',
    { columns: { name: 'Bruker', displayName: 'Navn' } },
    'psa=Per Sand',
  ],
  ['a,A\nb,B', { headerLine: 0, columns: { name: '#1', displayName: '#2' } }, 'a=A | b=B'],
  ['name,displayName,Disabled\na,A,no\nb,B,yes', { columns: { status: 'Disabled' } }, 'a=A'],
  ['name,displayName,username\nJonas,Jonas Lie,u2', { columns: { name: 'username' } }, 'u2=Jonas Lie'],
  ['name,displayName,Enabled\na,A,False', { columns: { status: '' } }, 'a=A'],
  ['name,displayName,Aktiv,Status\na,A,ja,left', { columns: { status: 'Aktiv' } }, 'a=A'],
  ['name,role,status\na,Welder,left', { columns: { role: '', status: '' } }, 'a='],
])('%j with %j is read as %s', (text, options, expected) => {
  expect(namesOf(text, options)).toBe(expected)
})

test('a chosen column must exist, and a column number does not turn the first person into a header', () => {
  expect(readPeopleFile('name\na', { columns: { role: 'Job' } }).refused[0]?.why).toBe(
    'there is no column "Job"',
  )
  expect(readPeopleFile('a\nb', { columns: { name: '#1' } }).refused[0]?.option).toBe('headerLine')
})

test('of a csvde export only enabled users are read, and the other objects are listed', () => {
  const text = `DN,objectClass,name,displayName,userAccountControl,sAMAccountName,isCriticalSystemObject
"CN=Karin Lund,DC=site",user,Karin Lund,,66048,klund,
"CN=Jo,DC=site",user,x,X'4ac3b8726e20c38573',512,X'6ac3a573',
"CN=Old,DC=site",user,Old Timer,,514,otimer,
"OU=Staff,DC=site",organizationalUnit,Staff,,,,
"CN=PC,DC=site",top;person;user;computer,PC,,4096,PC$,
"CN=Crew,DC=site",group,Crew,,,Crew,
"CN=Pilot,DC=site",contact,Pilot,,,,
"CN=System,DC=site",container,System,,,,
"CN=Administrator,DC=site",user,Administrator,,512,Administrator,TRUE`
  expect(namesOf(text)).toBe('klund=Karin Lund | jås=Jørn Ås')
  expect(readPeopleFile(text).skipped.map(({ why }) => why)).toEqual([
    '"otimer" is a disabled account',
    '"Staff" is an organisational unit',
    '"PC$" is a computer',
    '"Crew" is a group',
    '"Pilot" is a contact',
    '"System" is a directory object that is not a user',
    '"Administrator" is a built-in account',
  ])
})

test('the default columns of Get-ADUser are read', () => {
  const text = `#TYPE Microsoft.ActiveDirectory.Management.ADUser
"DistinguishedName","Enabled","GivenName","Name","ObjectClass","SamAccountName","Surname","UserPrincipalName"
"CN=Per Sand,DC=site","True","Per","Per Sand","user","psand","Sand","per.sand@site.example"
"CN=Gate desk,DC=site","True",,"Gate desk","user","gate",,
"CN=Guest,DC=site","False",,"Guest","user","Guest",,`
  expect(namesOf(text)).toBe('psand=Per Sand | gate=Gate desk')
  expect(readPeopleFile(text).skipped).toEqual([{ line: 5, why: '"Guest" is a disabled account' }])
})

test('the password sheet begins with a byte order mark', () => {
  expect(passwordSheet(readPeopleFile('name\nmüller').people)).toMatch(
    /^\uFEFFname,displayName,.*\r\nmüller,/,
  )
})
