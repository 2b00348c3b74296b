"""The notices that presenters get, on pages and in the terminal.

- :mod:`.service` posts them, and carries out the answers.
- :mod:`.wording` words those about merges, and :mod:`.difference` that about a wrong result.
- :mod:`.moved` tells the presenter when phones have not found the laptop's new address.
- :mod:`.contents` asks the app what a state holds, and :mod:`.comparing` what only one has.
- :mod:`.cleaning` makes the app's words short and safe, and :mod:`.carrying` puts words in frames.

All words are :class:`ftweb.Phrase`, from which the English is rendered.
"""
