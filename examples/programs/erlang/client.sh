#!/bin/sh
# Asks n1 to have n2 sum a list, and checks the answer.
# `erl` would start epmd too, but fails if that does not listen in time.
epmd -daemon
until epmd -names >/dev/null 2>&1; do sleep 0.01; done
exec erl -noinput -sname client -setcookie piccolo -eval '
  case rpc:call(node@n1, rpc, call, [node@n2, lists, sum, [lists:seq(1, 10000)]], 30000) of
    50005000 -> halt(0);
    {badrpc, Why} -> io:format("~p~n", [Why]), halt(1);
    Other -> io:format("@fail wrong answer: ~p~n", [Other]), halt(1)
  end.'
