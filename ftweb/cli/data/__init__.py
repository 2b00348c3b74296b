"""Commands that back up, restore, audit or change the saved data of a server."""
