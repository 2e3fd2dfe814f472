"""The laws that check_laws.py checks. To add one, write a function with the decorator `law` of runner.py."""
