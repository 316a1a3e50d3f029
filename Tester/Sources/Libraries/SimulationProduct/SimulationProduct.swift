// A product needs a module of its own package. This one only depends on the daemon's product EddySimulation.
