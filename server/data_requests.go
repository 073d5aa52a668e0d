package server

import (
	"hubbub/service/admin/auditexport"
	"hubbub/service/chat/retention"
	"hubbub/service/user/accountcommand"
	"hubbub/service/user/personaldata"
	"hubbub/service/user/useradmin"
	"hubbub/signaling"
)

// addRetention adds the server-wide retention of messages. It needs a database.
func addRetention(b *base, core accountCore, chat chatArea) {
	cfg := retention.Config{
		DB:             b.cfg.Storage,
		Accounts:       core.service,
		Posts:          chat.conversations.Store(),
		ExpireWhispers: chat.inbox.Expire,
		Tasks:          b.tasks,
		Log:            b.log,
	}
	if chat.files != nil {
		cfg.OnFilesReleased = chat.files.Sweep
	}
	service := retention.New(b.ctx, cfg)
	core.settingsChanged.subscribe(func(struct{}) { service.SettingsChanged() })
	b.add(service.Module())
}

// addAuditExport needs a database.
func addAuditExport(b *base, core accountCore, signal *signaling.Server) {
	b.add(auditexport.New(auditexport.Config{
		List:            b.audit.List,
		Audit:           b.audit.Record,
		Mount:           core.router.Mount,
		AuthenticateKey: signal.Auth().RequireAPIKey,
		Log:             b.log,
	}).Module())
}

// newAccountCommands returns what carries out `hubbub account`. It needs a database.
func newAccountCommands(b *base, data *personaldata.Service, admin *useradmin.Service) accountcommand.Runner {
	runner := accountcommand.Runner{DB: b.cfg.Storage, Data: data, Change: admin.Change}
	if b.cfg.AccountCommands && b.cfg.Storage.Persistent() {
		b.tasks.Loop(b.ctx, func() { runner.Serve(b.ctx, b.log) })
	}
	return runner
}
