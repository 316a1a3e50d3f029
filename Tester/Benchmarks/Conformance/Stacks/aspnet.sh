#!/bin/sh
export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
case $1 in
  version) dotnet --list-runtimes ;;
  build) dotnet build aspnet -c Release -o aspnet/out --source . --disable-build-servers ;;
  serve) exec dotnet "${0%/*}/aspnet/out/Shop.dll" ;;
  ready) curl -fsS http://127.0.0.1:8080/ ;;
  use) curl -fsS http://server:8080/ ;;
esac
