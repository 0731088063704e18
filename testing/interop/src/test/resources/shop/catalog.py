"""Tells what there is to buy, as the store has it."""
import service

service.serve(lambda path, caller: service.store("get", "goods") + " by " + service.NAME)
