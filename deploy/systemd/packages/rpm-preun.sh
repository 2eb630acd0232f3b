#!/bin/sh
if [ "$1" = 0 ]; then
	systemctl --no-reload disable --now bot-exporter.service bot-exporter-receive.service bot-exporter-report.timer >/dev/null 2>&1 || :
	systemctl stop 'bot-exporter-bridge@*.service' >/dev/null 2>&1 || :
	settings=/etc/bot-exporter/bot-exporter.env # rpm does not save this file, because a script created it
	[ ! -e "$settings" ] || cp -p "$settings" "$settings.rpmsave"
fi
