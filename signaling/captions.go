package signaling

import (
	"hubbub/service/media/caption"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/transcript"
)

// speechToText holds the services that turn speech into text.
type speechToText struct {
	engine      *stt.Engine // nil without a speech-to-text service
	captions    *caption.Service
	transcripts *transcript.Service // nil without an engine or file storage
}

// addCaptions creates the service for live captions, which rooms depend on.
func (s *Server) addCaptions() {
	s.engine = stt.New(s.cfg.Transcription, s.metrics, s.log)
	cfg := caption.Config{Metrics: s.metrics, Tasks: s.tasks}
	if s.engine != nil {
		cfg.Transcribe = s.engine.Transcribe
	}
	s.captions = caption.New(s.ctx, cfg)
}

// addTranscripts creates the service that transcribes recordings. It needs files and conversations.
func (s *Server) addTranscripts() {
	if s.engine != nil && s.attached != nil {
		s.transcripts = transcript.New(s.ctx, transcript.Config{
			DB: s.cfg.Storage, Files: s.attached, Posts: s.posts, Engine: s.engine, Tasks: s.tasks, Log: s.log,
		})
	}
}
