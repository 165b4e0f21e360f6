# For sanitizers: make test CXXFLAGS='-g -fsanitize=address,undefined'
CXXFLAGS = -O2 -g -Wall -Wextra

orders.so: orders.cc
	$(CXX) -std=c++23 $(CXXFLAGS) $$(pkg-config --cflags inboxd) -shared -fPIC -Wl,-z,defs -o $@ $^ $(LDFLAGS) $(LDLIBS)
