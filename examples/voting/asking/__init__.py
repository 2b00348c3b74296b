"""What happens while a class answers."""
