CFLAGS = -g -Wall

all: server client
