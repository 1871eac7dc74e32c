#!/bin/sh
# apt.sh POLICY ARGUMENTS...: runs apt-get, and keeps packages from starting their services, since
# the tests start their own servers. POLICY is the path of policy-rc.d; see invoke-rc.d(8). If the
# system has its own, as container images do, that applies instead.
policy=$1
shift
export DEBIAN_FRONTEND=noninteractive LC_ALL=C ZKW_NO_SERVICES=1

# It applies only to our own apt, so it does no harm if a power failure leaves it behind.
ours='#!/bin/sh
[ -z "$ZKW_NO_SERVICES" ] || exit 101'
is_ours() { [ "$(cat "$policy" 2>/dev/null)" = "$ours" ]; }

if is_ours; then
  # Our last install was killed, and apt refuses to work until that one is complete.
  dpkg --configure -a >/dev/null 2>&1
elif [ ! -e "$policy" ] && [ ! -L "$policy" ]; then
  printf '%s\n' "$ours" >"$policy" && chmod 755 "$policy"
fi

# The output is held back, because writing to a caller that has exited would kill apt midway.
output=$(apt-get "$@" 2>&1)
code=$?
if is_ours; then rm "$policy"; fi
printf '%s\n' "$output"
exit "$code"
