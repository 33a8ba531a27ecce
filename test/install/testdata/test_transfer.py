def test_transfer(start_network):
    client = start_network().client

    client.transfer("dev0", "dev1", 50)

    assert client.balance("dev1") == 1_000_050
