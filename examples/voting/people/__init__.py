"""Classes, their students, and who is on which phone."""
