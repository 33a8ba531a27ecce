"""usage: send.py FROM TO AMOUNT [DATA]

Signs a transfer and waits until it is in a block. FROM is a dev account such as dev0, and TO is one or 64 hex digits.
POSNET_URL names the node. The exit code is 0 if the transfer is final, 1 if nothing was paid, and 3 if that is unknown.
"""

import os
import sys

# In a clone of posnet, this finds the package without an installation. Your own program does not need it.
sys.path.append(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../client/python/src"))

import posnet


def main(sender: str, receiver: str, amount: str, data: str = "") -> None:
    try:
        client = posnet.Client()
        key = posnet.Key.dev(sender)

        balance = client.balance(key)
        if not 0 <= int(amount) <= balance:
            raise ValueError(f"amount is {amount}: {sender} has {balance}")

        record = client.transfer(key, receiver, int(amount), os.fsencode(data))
    except posnet.UnknownOutcomeError as error:
        print(f"the result of record {error.id} is unknown: {error.__cause__}", file=sys.stderr)
        sys.exit(3)
    except (posnet.PosnetError, ValueError) as error:
        sys.exit(f"nothing was paid: {error}")

    print(f"record {record.id} is in block {record.height}")


if __name__ == "__main__":
    if len(sys.argv) not in (4, 5):
        sys.exit(__doc__)
    main(*sys.argv[1:])
