"""Lets pages find a bridge at a new address, and give their lesson to a laptop that lacks it.

Every page carries a *voucher* from its last bridge (:mod:`ftweb.bridge.access.vouchers`), and a
tab that is a member also has a replica of the lesson.

- :mod:`.endpoint` answers pages that look for their bridge, and accepts their vouchers.
- :mod:`.collector` collects the replicas that pages send, and chooses the best.
- :mod:`.rescue` uses that before a bridge starts, and :mod:`.takeover` puts the class in its place.
- :mod:`.catch_up` uses it in a running bridge with old data. If that goes on with its own history,
  :mod:`.saver` saves the phones' class.
- :mod:`.histories` compares histories for these, and sets one aside.
- :mod:`.moved` tells the presenter when phones have not found the new address.
"""
