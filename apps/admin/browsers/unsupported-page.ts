/** Writes the page for older browsers into a finished export: `node browsers/unsupported-page.ts FOLDER`. It uses only ES5 and old CSS. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Language, languages } from '../lib/text/languages.ts'
import { isSupported } from './feature-test.ts'
import { supportedBrowsers } from './supported.ts'

/** Machine-translated. The page cannot run Lingui. */
const texts: Record<Language, [title: string, warning: string, advice: string]> = {
  en: [
    'This browser is too old for Holdfast',
    'You will not receive messages or alarms here.',
    'Update it, or ask your administrator. On an iPhone or iPad, update the system. Minimum versions:',
  ],
  de: [
    'Dieser Browser ist zu alt für Holdfast',
    'Sie erhalten hier weder Nachrichten noch Alarme.',
    'Aktualisieren Sie ihn oder wenden Sie sich an Ihre Administration. Aktualisieren Sie auf einem iPhone oder iPad das System. Mindestversionen:',
  ],
  es: [
    'Este navegador es demasiado antiguo para Holdfast',
    'Aquí no recibirá mensajes ni alarmas.',
    'Actualícelo o consulte a su administrador. En un iPhone o iPad, actualice el sistema. Versiones mínimas:',
  ],
  fr: [
    'Ce navigateur est trop ancien pour Holdfast',
    'Vous ne recevrez ici ni messages ni alarmes.',
    'Mettez-le à jour ou contactez votre administrateur. Sur un iPhone ou un iPad, mettez le système à jour. Versions minimales :',
  ],
  ar: [
    'هذا المتصفح أقدم من أن يشغّل Holdfast',
    'لن تصلك هنا رسائل أو إنذارات.',
    'حدّثه أو تواصل مع مسؤول النظام. على iPhone أو iPad، حدّث النظام. الحد الأدنى للإصدارات:',
  ],
}

const script = `if(${isSupported})location.replace('/')
var texts=${JSON.stringify(texts)},languages=${JSON.stringify(languages)},tags=navigator.languages||[navigator.language]
for(var i=0;i<tags.length;i++){
  var code=String(tags[i]).split('-')[0].toLowerCase()
  if(!texts.hasOwnProperty(code))continue
  document.documentElement.lang=code
  document.dir=languages[code].dir
  document.title=texts[code][0]
  for(var n=0;n<3;n++)document.getElementById('text'+n).textContent=texts[code][n]
  break
}`

const style = `body{max-width:30em;margin:4em auto;padding:0 1.5em;background:#fcfcfa;color:#172222;font:1em/1.5 -apple-system,"Segoe UI",Roboto,sans-serif}
h1{font-size:1.5em;line-height:1.25}
@media(prefers-color-scheme:dark){body{background:#181e1f;color:#e6ecea}}`

const [title, warning, advice] = texts.en
const page = `<!doctype html>
<html lang="en">
<head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1"><title>${title}</title><style>${style}</style></head>
<body><main>
<img src="/icon.svg" alt="" width="48" height="48">
<h1 id="text0">${title}</h1>
<p><strong id="text1">${warning}</strong></p>
<p id="text2">${advice}</p>
<ul>${supportedBrowsers.map((each) => `<li>${each.title} ${each.version}</li>`).join('')}</ul>
</main><script>${script}</script></body>
</html>
`

writeFileSync(join(process.argv[2] ?? 'out', 'unsupported.html'), page)
