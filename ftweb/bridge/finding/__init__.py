"""Lets pages find a bridge at a new address, and offer it their lesson.

Every page carries a *voucher* from its last bridge (:mod:`ftweb.bridge.access.vouchers`), and a
tab that is a member also has a replica of the lesson.

- :mod:`.endpoint` answers pages that look for their bridge, and accepts their vouchers.
- :mod:`.collector` collects the replicas that pages send, and chooses the best.
"""
