// The beginning of docs/http.md. test/api/http-guide.slow.test.ts runs its commands and its page.

export const HTTP_GUIDE = `Ask any Pi, from any computer in the office:

\`\`\`sh
curl http://watercooler.local/v1/rooms     # How warm is each room?
curl http://watercooler.local/v1/people    # Who is in?
curl http://watercooler.local/v1/network   # Which MAC address has which IP?
\`\`\`

## Send a reading

Add a [sensor for your script](wiring.md#your-own-scripts), here \`desk\`. Make a link with \`watercooler access add Script --role push\`. Its secret is the part after \`#link=\`.

\`\`\`sh
curl http://watercooler.local/v1/readings -H "Authorization: Bearer $SECRET" \\
  -H content-type:application/json -d '{"sensor":"desk","kind":"temperature","value":21.5}'
\`\`\`

## Your own live page

Make a link with \`watercooler access add Screen --role view\`, and put its secret in place of \`SECRET\`. Save this as \`office.html\`, and open it:

\`\`\`html
<!doctype html>
<meta charset="utf-8">
<pre id="office">Connecting…</pre>
<script type="module">
  const rooms = new Map();
  const line = ({ name, readings: { temperature: t } }) => \`\${name}: \${t && !t.stale ? t.value : "?"} °C\`;
  const live = new WebSocket("ws://watercooler.local/v1/live", ["watercooler.v1", "bearer.SECRET"]);
  live.onmessage = ({ data }) => {
    const news = JSON.parse(data); // First all rooms, then those that changed.
    for (const room of news.rooms ?? []) rooms.set(room.room, room);
    for (const key of news.gone?.rooms ?? []) rooms.delete(key);
    office.textContent = [...rooms.values()].map(line).join("\\n");
  };
  live.onclose = () => setTimeout(() => location.reload(), 3000);
</script>
\`\`\`

\`fetch\` works too, with the header \`Authorization: Bearer SECRET\`. A page on any other site needs a link's secret, and gets only that link's rights. Everybody who can open your page can read the secret. A page on HTTPS needs a Pi with HTTPS.

## Conventions`;
