"""Three machines, a load balancer and a client, made of namespaces and the real programs."""
