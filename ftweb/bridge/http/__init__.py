"""HTTP and WebSockets from any client, passed to the tab that answers them.

In dependency order::

    refusals         the bridge's own answers when the app cannot answer
    body             the body of a client's request
    resume           continues a download at the next host
    journal          requests that the log withholds, kept for a replay
    tabs             the tabs' sockets, and the streams on them
    websockets       passes a WebSocket to the hosting tab
    requests         passes an HTTP request to the hosting tab
    tokens           refuses the tokens of a history that was given up
    provisional      marks responses that a merge may change
    front            decides what answers a request: the bridge, a page file or the app
    page_servers     servers that pages publish with ``/ftweb/flyweb.js``
"""
