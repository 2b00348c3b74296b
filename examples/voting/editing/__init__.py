"""What a teacher prepares: lessons, questions, slides and handouts."""
