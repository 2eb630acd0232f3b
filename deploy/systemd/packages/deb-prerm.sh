#!/bin/sh
set -e
if [ "$1" = remove ] && [ -d /run/systemd/system ]; then
	deb-systemd-invoke stop bot-exporter.service bot-exporter-receive.service bot-exporter-report.timer >/dev/null || true
	systemctl --system stop 'bot-exporter-bridge@*.service' >/dev/null || true
fi
