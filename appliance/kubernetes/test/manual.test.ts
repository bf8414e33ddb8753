import { expect, test } from 'vitest'
import { commandsUnder, inNamespace, substitute } from './manual.ts'

const markdown = `# Page
## Install
1. A step:

   ~~~sh
   # Update
   helm install holdfast \\
     --set replicas=3
   for pod in 1 2; do
     echo $pod
   done
   kubectl apply -f - <<END
   # kept
   END
   ~~~

~~~yaml
not: a command
~~~
## Update
~~~sh
helm upgrade   # a comment
~~~
## Broken
~~~sh
echo 'open
~~~
`.replaceAll('~~~', '```')

test('a section yields its whole shell commands', () => {
  expect(commandsUnder(markdown, 'Install')).toEqual([
    'helm install holdfast \\\n  --set replicas=3',
    'for pod in 1 2; do\n  echo $pod\ndone',
    'kubectl apply -f - <<END\n# kept\nEND',
  ])
  expect(commandsUnder(markdown, 'Update')).toEqual(['helm upgrade   # a comment'])
})

test('a missing section and an incomplete command are errors', () => {
  expect(() => commandsUnder(markdown, 'Restore')).toThrow('no commands under "Restore"')
  expect(() => commandsUnder(markdown, 'Broken')).toThrow('not valid shell syntax')
})

test('placeholders and the namespace are replaced, and the release name is not', () => {
  expect(substitute('holdfast_VERSION_amd64 FILE BACKUP_FILE', { VERSION: '1', FILE: 'f' })).toBe(
    'holdfast_1_amd64 f BACKUP_FILE',
  )
  expect(inNamespace('helm install holdfast --namespace holdfast -n holdfast a.holdfast.svc', 'x')).toBe(
    'helm install holdfast --namespace x -n x a.x.svc',
  )
})
