"""What app authors use, and loading their app.

- ``server``: ``init_server``, ``Server``: the app author's view
- ``messages``: who sends a message, and the function that answers its type
- ``hooks``: the functions that no client calls: jobs, presence, upgrades
- ``group``: a group of devices, as an app sees it
- ``transaction``: one request in progress
- ``hints``: what to write instead, after a usual mistake
- ``upgrade``: bringing a saved state to the app's version
- ``loader``: importing an app's directory
- ``folder``: that directory as the working directory
- ``hashing``: hashing passwords in a tab without blocking the host
- ``threadless``: doing in place what libraries hand to a thread
"""
