# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-totals.rules.slow
    interval: 2m
    rules:
      - record: instance:bot_exporter_first_event_timestamp_seconds:new
        expr: |-
          min_over_time(bot_exporter_first_event_timestamp_seconds[10m])
          unless bot_exporter_first_event_timestamp_seconds offset 10m
      - record: instance:bot_users_new_total:new
        expr: min_over_time(bot_users_new_total[10m]) unless bot_users_new_total offset 10m
      - record: instance:bot_messages_total:new
        expr: min_over_time(bot_messages_total[10m]) unless bot_messages_total offset 10m
      - record: instance:bot_proactive_messages_total:new
        expr: min_over_time(bot_proactive_messages_total[10m]) unless bot_proactive_messages_total offset 10m
      - record: instance:bot_message_inputs_total:new
        expr: min_over_time(bot_message_inputs_total[10m]) unless bot_message_inputs_total offset 10m
      - record: instance:bot_user_messages_bucket:new
        expr: min_over_time(bot_user_messages_bucket[10m]) unless bot_user_messages_bucket offset 10m
      - record: instance:bot_user_messages_sum:new
        expr: min_over_time(bot_user_messages_sum[10m]) unless bot_user_messages_sum offset 10m
      - record: instance:bot_user_messages_count:new
        expr: min_over_time(bot_user_messages_count[10m]) unless bot_user_messages_count offset 10m
      - record: instance:bot_chats_started_total:new
        expr: min_over_time(bot_chats_started_total[10m]) unless bot_chats_started_total offset 10m
      - record: instance:bot_chats_ended_total:new
        expr: min_over_time(bot_chats_ended_total[10m]) unless bot_chats_ended_total offset 10m
      - record: instance:bot_chats_outcome_total:new
        expr: min_over_time(bot_chats_outcome_total[10m]) unless bot_chats_outcome_total offset 10m
      - record: instance:bot_chats_recontacted_total:new
        expr: min_over_time(bot_chats_recontacted_total[10m]) unless bot_chats_recontacted_total offset 10m
      - record: instance:bot_chat_duration_seconds_bucket:new
        expr: min_over_time(bot_chat_duration_seconds_bucket[10m]) unless bot_chat_duration_seconds_bucket offset 10m
      - record: instance:bot_chat_duration_seconds_sum:new
        expr: min_over_time(bot_chat_duration_seconds_sum[10m]) unless bot_chat_duration_seconds_sum offset 10m
      - record: instance:bot_chat_duration_seconds_count:new
        expr: min_over_time(bot_chat_duration_seconds_count[10m]) unless bot_chat_duration_seconds_count offset 10m
      - record: instance:bot_chat_user_messages_bucket:new
        expr: min_over_time(bot_chat_user_messages_bucket[10m]) unless bot_chat_user_messages_bucket offset 10m
      - record: instance:bot_chat_user_messages_sum:new
        expr: min_over_time(bot_chat_user_messages_sum[10m]) unless bot_chat_user_messages_sum offset 10m
      - record: instance:bot_chat_user_messages_count:new
        expr: min_over_time(bot_chat_user_messages_count[10m]) unless bot_chat_user_messages_count offset 10m
      - record: instance:bot_response_seconds_bucket:new
        expr: min_over_time(bot_response_seconds_bucket[10m]) unless bot_response_seconds_bucket offset 10m
      - record: instance:bot_response_seconds_sum:new
        expr: min_over_time(bot_response_seconds_sum[10m]) unless bot_response_seconds_sum offset 10m
  - name: bot-totals.rules.slow.2
    interval: 2m
    rules:
      - record: instance:bot_response_seconds_count:new
        expr: min_over_time(bot_response_seconds_count[10m]) unless bot_response_seconds_count offset 10m
      - record: instance:bot_questions_total:new
        expr: min_over_time(bot_questions_total[10m]) unless bot_questions_total offset 10m
      - record: instance:bot_fallbacks_total:new
        expr: min_over_time(bot_fallbacks_total[10m]) unless bot_fallbacks_total offset 10m
      - record: instance:bot_outreach_total:new
        expr: min_over_time(bot_outreach_total[10m]) unless bot_outreach_total offset 10m
      - record: instance:bot_topic_chats_total:new
        expr: min_over_time(bot_topic_chats_total[10m]) unless bot_topic_chats_total offset 10m
      - record: instance:bot_topic_handovers_total:new
        expr: min_over_time(bot_topic_handovers_total[10m]) unless bot_topic_handovers_total offset 10m
      - record: instance:bot_segment_chats_total:new
        expr: min_over_time(bot_segment_chats_total[10m]) unless bot_segment_chats_total offset 10m
      - record: instance:bot_segment_csat_votes_total:new
        expr: min_over_time(bot_segment_csat_votes_total[10m]) unless bot_segment_csat_votes_total offset 10m
      - record: instance:bot_segment_csat_points_total:new
        expr: min_over_time(bot_segment_csat_points_total[10m]) unless bot_segment_csat_points_total offset 10m
      - record: instance:bot_segment_cost_total:new
        expr: min_over_time(bot_segment_cost_total[10m]) unless bot_segment_cost_total offset 10m
      - record: instance:bot_handover_requests_total:new
        expr: min_over_time(bot_handover_requests_total[10m]) unless bot_handover_requests_total offset 10m
      - record: instance:bot_handover_chats_total:new
        expr: min_over_time(bot_handover_chats_total[10m]) unless bot_handover_chats_total offset 10m
      - record: instance:bot_handover_wait_seconds_bucket:new
        expr: min_over_time(bot_handover_wait_seconds_bucket[10m]) unless bot_handover_wait_seconds_bucket offset 10m
      - record: instance:bot_handover_wait_seconds_sum:new
        expr: min_over_time(bot_handover_wait_seconds_sum[10m]) unless bot_handover_wait_seconds_sum offset 10m
      - record: instance:bot_handover_wait_seconds_count:new
        expr: min_over_time(bot_handover_wait_seconds_count[10m]) unless bot_handover_wait_seconds_count offset 10m
      - record: instance:bot_handover_first_response_seconds_bucket:new
        expr: |-
          min_over_time(bot_handover_first_response_seconds_bucket[10m])
          unless bot_handover_first_response_seconds_bucket offset 10m
      - record: instance:bot_handover_first_response_seconds_sum:new
        expr: |-
          min_over_time(bot_handover_first_response_seconds_sum[10m])
          unless bot_handover_first_response_seconds_sum offset 10m
      - record: instance:bot_handover_first_response_seconds_count:new
        expr: |-
          min_over_time(bot_handover_first_response_seconds_count[10m])
          unless bot_handover_first_response_seconds_count offset 10m
      - record: instance:bot_handover_unanswered_total:new
        expr: min_over_time(bot_handover_unanswered_total[10m]) unless bot_handover_unanswered_total offset 10m
      - record: instance:bot_user_returns_total:new
        expr: min_over_time(bot_user_returns_total[10m]) unless bot_user_returns_total offset 10m
  - name: bot-totals.rules.slow.3
    interval: 2m
    rules:
      - record: instance:bot_reviewable_responses_total:new
        expr: min_over_time(bot_reviewable_responses_total[10m]) unless bot_reviewable_responses_total offset 10m
      - record: instance:bot_feedback_total:new
        expr: min_over_time(bot_feedback_total[10m]) unless bot_feedback_total offset 10m
      - record: instance:bot_feedback_changes_total:new
        expr: min_over_time(bot_feedback_changes_total[10m]) unless bot_feedback_changes_total offset 10m
      - record: instance:bot_chats_feedback_total:new
        expr: min_over_time(bot_chats_feedback_total[10m]) unless bot_chats_feedback_total offset 10m
      - record: instance:bot_csat_score_bucket:new
        expr: min_over_time(bot_csat_score_bucket[10m]) unless bot_csat_score_bucket offset 10m
      - record: instance:bot_csat_score_sum:new
        expr: min_over_time(bot_csat_score_sum[10m]) unless bot_csat_score_sum offset 10m
      - record: instance:bot_csat_score_count:new
        expr: min_over_time(bot_csat_score_count[10m]) unless bot_csat_score_count offset 10m
      - record: instance:bot_csat_changes_total:new
        expr: min_over_time(bot_csat_changes_total[10m]) unless bot_csat_changes_total offset 10m
      - record: instance:bot_csat_offered_total:new
        expr: min_over_time(bot_csat_offered_total[10m]) unless bot_csat_offered_total offset 10m
      - record: instance:bot_traffic_messages_total:new
        expr: min_over_time(bot_traffic_messages_total[10m]) unless bot_traffic_messages_total offset 10m
      - record: instance:bot_clicks_total:new
        expr: min_over_time(bot_clicks_total[10m]) unless bot_clicks_total offset 10m
      - record: instance:bot_agent_views_total:new
        expr: min_over_time(bot_agent_views_total[10m]) unless bot_agent_views_total offset 10m
      - record: instance:bot_agent_outcomes_total:new
        expr: min_over_time(bot_agent_outcomes_total[10m]) unless bot_agent_outcomes_total offset 10m
      - record: instance:bot_agent_feedback_total:new
        expr: min_over_time(bot_agent_feedback_total[10m]) unless bot_agent_feedback_total offset 10m
      - record: instance:bot_custom_events_total:new
        expr: min_over_time(bot_custom_events_total[10m]) unless bot_custom_events_total offset 10m
      - record: instance:bot_llm_calls_total:new
        expr: min_over_time(bot_llm_calls_total[10m]) unless bot_llm_calls_total offset 10m
      - record: instance:bot_llm_input_tokens_total:new
        expr: min_over_time(bot_llm_input_tokens_total[10m]) unless bot_llm_input_tokens_total offset 10m
      - record: instance:bot_llm_output_tokens_total:new
        expr: min_over_time(bot_llm_output_tokens_total[10m]) unless bot_llm_output_tokens_total offset 10m
      - record: instance:bot_llm_cache_read_tokens_total:new
        expr: min_over_time(bot_llm_cache_read_tokens_total[10m]) unless bot_llm_cache_read_tokens_total offset 10m
      - record: instance:bot_llm_cache_write_tokens_total:new
        expr: min_over_time(bot_llm_cache_write_tokens_total[10m]) unless bot_llm_cache_write_tokens_total offset 10m
  - name: bot-totals.rules.slow.4
    interval: 2m
    rules:
      - record: instance:bot_llm_reasoning_tokens_total:new
        expr: min_over_time(bot_llm_reasoning_tokens_total[10m]) unless bot_llm_reasoning_tokens_total offset 10m
      - record: instance:bot_llm_duration_seconds_bucket:new
        expr: min_over_time(bot_llm_duration_seconds_bucket[10m]) unless bot_llm_duration_seconds_bucket offset 10m
      - record: instance:bot_llm_duration_seconds_sum:new
        expr: min_over_time(bot_llm_duration_seconds_sum[10m]) unless bot_llm_duration_seconds_sum offset 10m
      - record: instance:bot_llm_duration_seconds_count:new
        expr: min_over_time(bot_llm_duration_seconds_count[10m]) unless bot_llm_duration_seconds_count offset 10m
      - record: instance:bot_llm_time_to_first_chunk_seconds_bucket:new
        expr: |-
          min_over_time(bot_llm_time_to_first_chunk_seconds_bucket[10m])
          unless bot_llm_time_to_first_chunk_seconds_bucket offset 10m
      - record: instance:bot_llm_time_to_first_chunk_seconds_sum:new
        expr: |-
          min_over_time(bot_llm_time_to_first_chunk_seconds_sum[10m])
          unless bot_llm_time_to_first_chunk_seconds_sum offset 10m
      - record: instance:bot_llm_time_to_first_chunk_seconds_count:new
        expr: |-
          min_over_time(bot_llm_time_to_first_chunk_seconds_count[10m])
          unless bot_llm_time_to_first_chunk_seconds_count offset 10m
      - record: instance:bot_llm_cost_total:new
        expr: min_over_time(bot_llm_cost_total[10m]) unless bot_llm_cost_total offset 10m
      - record: instance:bot_llm_unpriced_calls_total:new
        expr: min_over_time(bot_llm_unpriced_calls_total[10m]) unless bot_llm_unpriced_calls_total offset 10m
      - record: instance:bot_tool_calls_total:new
        expr: min_over_time(bot_tool_calls_total[10m]) unless bot_tool_calls_total offset 10m
      - record: instance:bot_tool_duration_seconds_bucket:new
        expr: min_over_time(bot_tool_duration_seconds_bucket[10m]) unless bot_tool_duration_seconds_bucket offset 10m
      - record: instance:bot_tool_duration_seconds_sum:new
        expr: min_over_time(bot_tool_duration_seconds_sum[10m]) unless bot_tool_duration_seconds_sum offset 10m
      - record: instance:bot_tool_duration_seconds_count:new
        expr: min_over_time(bot_tool_duration_seconds_count[10m]) unless bot_tool_duration_seconds_count offset 10m
      - record: instance:bot_guardrail_checks_total:new
        expr: min_over_time(bot_guardrail_checks_total[10m]) unless bot_guardrail_checks_total offset 10m
      - record: instance:bot_evaluations_total:new
        expr: min_over_time(bot_evaluations_total[10m]) unless bot_evaluations_total offset 10m
      - record: instance:bot_evaluation_score_bucket:new
        expr: min_over_time(bot_evaluation_score_bucket[10m]) unless bot_evaluation_score_bucket offset 10m
      - record: instance:bot_evaluation_score_sum:new
        expr: min_over_time(bot_evaluation_score_sum[10m]) unless bot_evaluation_score_sum offset 10m
      - record: instance:bot_evaluation_score_count:new
        expr: min_over_time(bot_evaluation_score_count[10m]) unless bot_evaluation_score_count offset 10m
      - record: instance:bot_events_total:new
        expr: min_over_time(bot_events_total[10m]) unless bot_events_total offset 10m
      - record: instance:bot_events_rejected_total:new
        expr: min_over_time(bot_events_rejected_total[10m]) unless bot_events_rejected_total offset 10m
  - name: bot-totals.rules.slow.5
    interval: 2m
    rules:
      - record: instance:bot_events_duplicate_total:new
        expr: min_over_time(bot_events_duplicate_total[10m]) unless bot_events_duplicate_total offset 10m
      - record: instance:bot_events_ignored_total:new
        expr: min_over_time(bot_events_ignored_total[10m]) unless bot_events_ignored_total offset 10m
      - record: instance:bot_events_clamped_total:new
        expr: min_over_time(bot_events_clamped_total[10m]) unless bot_events_clamped_total offset 10m
      - record: instance:bot_events_clock_doubted_total:new
        expr: min_over_time(bot_events_clock_doubted_total[10m]) unless bot_events_clock_doubted_total offset 10m
      - record: instance:bot_event_delay_seconds_bucket:new
        expr: min_over_time(bot_event_delay_seconds_bucket[10m]) unless bot_event_delay_seconds_bucket offset 10m
      - record: instance:bot_event_delay_seconds_sum:new
        expr: min_over_time(bot_event_delay_seconds_sum[10m]) unless bot_event_delay_seconds_sum offset 10m
      - record: instance:bot_event_delay_seconds_count:new
        expr: min_over_time(bot_event_delay_seconds_count[10m]) unless bot_event_delay_seconds_count offset 10m
      - record: instance:bot_events_lost_total:new
        expr: min_over_time(bot_events_lost_total[10m]) unless bot_events_lost_total offset 10m
      - record: instance:bot_label_overflow_total:new
        expr: min_over_time(bot_label_overflow_total[10m]) unless bot_label_overflow_total offset 10m
  - name: bot-handover.rules
    interval: 1m
    rules:
      # Chats with a handover request.
      - record: job_bot_channel:bot_handover_chats:increase1h
        expr: sum by (job, bot, channel) (increase(bot_handover_chats_total[1h]))
      # Chats started.
      - record: job_bot_channel:bot_chats_started:increase1h
        expr: sum by (job, bot, channel) (increase(bot_chats_started_total[1h]))
      # Chat handover rate.
      - record: job_bot_channel:bot_handover_chats_per_chats_started:ratio1h
        expr: job_bot_channel:bot_handover_chats:increase1h / (job_bot_channel:bot_chats_started:increase1h > 0)
      - record: job_bot_channel:bot_handover_chats:increase6h
        expr: sum by (job, bot, channel) (increase(bot_handover_chats_total[6h]))
      - record: job_bot_channel:bot_chats_started:increase6h
        expr: sum by (job, bot, channel) (increase(bot_chats_started_total[6h]))
      - record: job_bot_channel:bot_handover_chats_per_chats_started:ratio6h
        expr: job_bot_channel:bot_handover_chats:increase6h / (job_bot_channel:bot_chats_started:increase6h > 0)
      - record: job_bot_channel:bot_handover_chats_per_chats_started:ratio_lower1h
        expr: |-
          (
            job_bot_channel:bot_handover_chats:increase1h + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job_bot_channel:bot_handover_chats:increase1h
                * (1 - job_bot_channel:bot_handover_chats:increase1h / (job_bot_channel:bot_chats_started:increase1h > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel:bot_chats_started:increase1h + 3.8416)
      - record: job_bot_channel:bot_handover_chats_per_chats_started:ratio_lower6h
        expr: |-
          (
            job_bot_channel:bot_handover_chats:increase6h + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job_bot_channel:bot_handover_chats:increase6h
                * (1 - job_bot_channel:bot_handover_chats:increase6h / (job_bot_channel:bot_chats_started:increase6h > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel:bot_chats_started:increase6h + 3.8416)
      # Missed handovers (the chat closed before a human agent joined).
      - record: job_bot_channel:bot_handover_unanswered:increase1h
        expr: sum by (job, bot, channel) (increase(bot_handover_unanswered_total[1h]))
      # Handover requests that were either accepted or missed.
      - record: job_bot_channel:bot_handover_requests_takeover:increase1h
        expr: |-
          sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[1h]))
          + sum by (job, bot, channel) (increase(bot_handover_unanswered_total[1h]))
      # Missed handover rate.
      - record: job_bot_channel:bot_handover_unanswered_per_handover_requests_takeover:ratio1h
        expr: job_bot_channel:bot_handover_unanswered:increase1h / (job_bot_channel:bot_handover_requests_takeover:increase1h > 0)
      - record: job_bot_channel:bot_handover_unanswered:increase6h
        expr: sum by (job, bot, channel) (increase(bot_handover_unanswered_total[6h]))
      - record: job_bot_channel:bot_handover_requests_takeover:increase6h
        expr: |-
          sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[6h]))
          + sum by (job, bot, channel) (increase(bot_handover_unanswered_total[6h]))
      - record: job_bot_channel:bot_handover_unanswered_per_handover_requests_takeover:ratio6h
        expr: job_bot_channel:bot_handover_unanswered:increase6h / (job_bot_channel:bot_handover_requests_takeover:increase6h > 0)
      - record: job_bot_channel:bot_handover_unanswered_per_handover_requests_takeover:ratio_lower6h
        expr: |-
          (
            job_bot_channel:bot_handover_unanswered:increase6h + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job_bot_channel:bot_handover_unanswered:increase6h
                * (1 - job_bot_channel:bot_handover_unanswered:increase6h / (job_bot_channel:bot_handover_requests_takeover:increase6h > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel:bot_handover_requests_takeover:increase6h + 3.8416)
      # Handover requests that a human agent accepted.
      - record: job_bot_channel:bot_handover_wait_seconds_count:increase1h
        expr: sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[1h]))
      - record: job_bot_channel:bot_handover_wait_seconds_count:increase6h
        expr: sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[6h]))
      # Distinct users who asked for a human agent, in the rolling window given by the `window` label.
      - record: job_bot_channel_window:bot_handover_users_active:sum
        expr: sum by (job, bot, channel, window) (bot_handover_users_active)
      # Fraction of active users who asked for a human agent.
      - record: job_bot_channel_window:bot_handover_users_active_per_users_active:ratio
        expr: job_bot_channel_window:bot_handover_users_active:sum / (job_bot_channel_window:bot_users_active:sum > 0)
  - name: bot-handover.rules.2
    interval: 1m
    rules:
      # Histogram buckets of the handover wait time.
      - record: job_bot_channel_le:bot_handover_wait_seconds_bucket:increase1h
        expr: sum by (job, bot, channel, le) (increase(bot_handover_wait_seconds_bucket[1h]))
      # Handover wait time, in seconds.
      - record: job_bot_channel:bot_handover_wait_seconds:p90_1h
        expr: histogram_quantile(0.9, job_bot_channel_le:bot_handover_wait_seconds_bucket:increase1h)
      # Longest current wait for a human agent, in seconds.
      - record: job_bot_channel:bot_handover_oldest_wait_seconds:max
        expr: max by (job, bot, channel) (bot_handover_oldest_wait_seconds)
  - name: bot-handover.rules.slow
    interval: 2m
    rules:
      - record: job_bot_channel:bot_handover_chats:increase1d
        expr: sum by (job, bot, channel) (increase(bot_handover_chats_total[1d]))
      - record: job_bot_channel:bot_chats_started:increase1d
        expr: sum by (job, bot, channel) (increase(bot_chats_started_total[1d]))
      - record: job_bot_channel:bot_handover_chats_per_chats_started:ratio1d
        expr: job_bot_channel:bot_handover_chats:increase1d / (job_bot_channel:bot_chats_started:increase1d > 0)
      - record: job_bot_channel:bot_handover_chats:increase7d
        expr: sum_over_time(job_bot_channel:bot_handover_chats:increase1h[7d:1h])
      - record: job_bot_channel:bot_chats_started:increase7d
        expr: sum_over_time(job_bot_channel:bot_chats_started:increase1h[7d:1h])
      - record: job_bot_channel:bot_handover_chats_per_chats_started:ratio7d
        expr: job_bot_channel:bot_handover_chats:increase7d / (job_bot_channel:bot_chats_started:increase7d > 0)
      - record: job_bot_channel:bot_handover_chats_per_chats_started:ratio_lower1d
        expr: |-
          (
            job_bot_channel:bot_handover_chats:increase1d + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job_bot_channel:bot_handover_chats:increase1d
                * (1 - job_bot_channel:bot_handover_chats:increase1d / (job_bot_channel:bot_chats_started:increase1d > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel:bot_chats_started:increase1d + 3.8416)
      - record: job_bot_channel:bot_handover_unanswered:increase1d
        expr: sum by (job, bot, channel) (increase(bot_handover_unanswered_total[1d]))
      - record: job_bot_channel:bot_handover_requests_takeover:increase1d
        expr: |-
          sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[1d]))
          + sum by (job, bot, channel) (increase(bot_handover_unanswered_total[1d]))
      - record: job_bot_channel:bot_handover_unanswered_per_handover_requests_takeover:ratio1d
        expr: job_bot_channel:bot_handover_unanswered:increase1d / (job_bot_channel:bot_handover_requests_takeover:increase1d > 0)
      - record: job_bot_channel:bot_handover_unanswered:increase7d
        expr: sum_over_time(job_bot_channel:bot_handover_unanswered:increase1h[7d:1h])
      - record: job_bot_channel:bot_handover_requests_takeover:increase7d
        expr: sum_over_time(job_bot_channel:bot_handover_requests_takeover:increase1h[7d:1h])
      - record: job_bot_channel:bot_handover_unanswered_per_handover_requests_takeover:ratio7d
        expr: job_bot_channel:bot_handover_unanswered:increase7d / (job_bot_channel:bot_handover_requests_takeover:increase7d > 0)
      - record: job_bot_channel:bot_handover_wait_seconds_count:increase1d
        expr: sum by (job, bot, channel) (increase(bot_handover_wait_seconds_count[1d]))
      - record: job_bot_channel:bot_handover_wait_seconds_count:increase7d
        expr: sum_over_time(job_bot_channel:bot_handover_wait_seconds_count:increase1h[7d:1h])
  - name: bot-chats.rules
    interval: 1m
    rules:
      - record: job_bot_channel:bot_chats_started:increase5m
        expr: sum by (job, bot, channel) (increase(bot_chats_started_total[5m]))
      # Fallbacks (messages that the bot sends when it does not understand the user).
      - record: job_bot_channel:bot_fallbacks:increase1h
        expr: sum by (job, bot, channel) (increase(bot_fallbacks_total[1h]))
      # Bot messages.
      - record: job_bot_channel:bot_messages_bot:increase1h
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[1h]))
      # Fallbacks as a share of all bot messages. Unlike the fallback rate, it includes proactive messages.
      - record: job_bot_channel:bot_fallbacks_per_messages_bot:ratio1h
        expr: job_bot_channel:bot_fallbacks:increase1h / (job_bot_channel:bot_messages_bot:increase1h > 0)
      - record: job_bot_channel:bot_fallbacks:increase6h
        expr: sum by (job, bot, channel) (increase(bot_fallbacks_total[6h]))
      - record: job_bot_channel:bot_messages_bot:increase6h
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[6h]))
      - record: job_bot_channel:bot_fallbacks_per_messages_bot:ratio6h
        expr: job_bot_channel:bot_fallbacks:increase6h / (job_bot_channel:bot_messages_bot:increase6h > 0)
      - record: job_bot_channel:bot_fallbacks_per_messages_bot:ratio_lower1h
        expr: |-
          (
            job_bot_channel:bot_fallbacks:increase1h + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job_bot_channel:bot_fallbacks:increase1h
                * (1 - job_bot_channel:bot_fallbacks:increase1h / (job_bot_channel:bot_messages_bot:increase1h > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel:bot_messages_bot:increase1h + 3.8416)
  - name: bot-chats.rules.2
    interval: 1m
    rules:
      # Abandoned chats.
      - record: job_bot_channel:bot_chats_outcome_abandoned:increase1h
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[1h]))
      # Closed chats with any outcome except unengaged.
      - record: job_bot_channel:bot_chats_outcome_engaged:increase1h
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[1h]))
      # Abandonment rate.
      - record: job_bot_channel:bot_chats_outcome_abandoned_per_chats_outcome_engaged:ratio1h
        expr: job_bot_channel:bot_chats_outcome_abandoned:increase1h / (job_bot_channel:bot_chats_outcome_engaged:increase1h > 0)
      - record: job_bot_channel:bot_chats_outcome_abandoned:increase6h
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[6h]))
      - record: job_bot_channel:bot_chats_outcome_engaged:increase6h
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[6h]))
      - record: job_bot_channel:bot_chats_outcome_abandoned_per_chats_outcome_engaged:ratio6h
        expr: job_bot_channel:bot_chats_outcome_abandoned:increase6h / (job_bot_channel:bot_chats_outcome_engaged:increase6h > 0)
      - record: job_bot_channel:bot_chats_outcome_abandoned_per_chats_outcome_engaged:ratio_lower6h
        expr: |-
          (
            job_bot_channel:bot_chats_outcome_abandoned:increase6h + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job_bot_channel:bot_chats_outcome_abandoned:increase6h
                * (1 - job_bot_channel:bot_chats_outcome_abandoned:increase6h / (job_bot_channel:bot_chats_outcome_engaged:increase6h > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel:bot_chats_outcome_engaged:increase6h + 3.8416)
      # Contained, resolved and transferred chats.
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred:increase1h
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome=~"contained|resolved|transferred"}[1h]))
      # Containment rate.
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred_per_chats_outcome_engaged:ratio1h
        expr: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred:increase1h / (job_bot_channel:bot_chats_outcome_engaged:increase1h > 0)
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred:increase6h
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome=~"contained|resolved|transferred"}[6h]))
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred_per_chats_outcome_engaged:ratio6h
        expr: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred:increase6h / (job_bot_channel:bot_chats_outcome_engaged:increase6h > 0)
      # Contained and resolved chats.
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved:increase1h
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome=~"contained|resolved"}[1h]))
      # Containment rate, without counting transferred chats as contained.
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_per_chats_outcome_engaged:ratio1h
        expr: job_bot_channel:bot_chats_outcome_contained_or_resolved:increase1h / (job_bot_channel:bot_chats_outcome_engaged:increase1h > 0)
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved:increase6h
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome=~"contained|resolved"}[6h]))
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_per_chats_outcome_engaged:ratio6h
        expr: job_bot_channel:bot_chats_outcome_contained_or_resolved:increase6h / (job_bot_channel:bot_chats_outcome_engaged:increase6h > 0)
  - name: bot-chats.rules.slow
    interval: 2m
    rules:
      - record: job_bot_channel:bot_fallbacks:increase1d
        expr: sum by (job, bot, channel) (increase(bot_fallbacks_total[1d]))
      - record: job_bot_channel:bot_messages_bot:increase1d
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[1d]))
      - record: job_bot_channel:bot_fallbacks_per_messages_bot:ratio1d
        expr: job_bot_channel:bot_fallbacks:increase1d / (job_bot_channel:bot_messages_bot:increase1d > 0)
      - record: job_bot_channel:bot_fallbacks:increase7d
        expr: sum_over_time(job_bot_channel:bot_fallbacks:increase1h[7d:1h])
      - record: job_bot_channel:bot_messages_bot:increase7d
        expr: sum_over_time(job_bot_channel:bot_messages_bot:increase1h[7d:1h])
      - record: job_bot_channel:bot_fallbacks_per_messages_bot:ratio7d
        expr: job_bot_channel:bot_fallbacks:increase7d / (job_bot_channel:bot_messages_bot:increase7d > 0)
      - record: job_bot_channel:bot_chats_outcome_abandoned:increase1d
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome="abandoned"}[1d]))
      - record: job_bot_channel:bot_chats_outcome_engaged:increase1d
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome!="unengaged"}[1d]))
      - record: job_bot_channel:bot_chats_outcome_abandoned_per_chats_outcome_engaged:ratio1d
        expr: job_bot_channel:bot_chats_outcome_abandoned:increase1d / (job_bot_channel:bot_chats_outcome_engaged:increase1d > 0)
      - record: job_bot_channel:bot_chats_outcome_abandoned:increase7d
        expr: sum_over_time(job_bot_channel:bot_chats_outcome_abandoned:increase1h[7d:1h])
      - record: job_bot_channel:bot_chats_outcome_engaged:increase7d
        expr: sum_over_time(job_bot_channel:bot_chats_outcome_engaged:increase1h[7d:1h])
      - record: job_bot_channel:bot_chats_outcome_abandoned_per_chats_outcome_engaged:ratio7d
        expr: job_bot_channel:bot_chats_outcome_abandoned:increase7d / (job_bot_channel:bot_chats_outcome_engaged:increase7d > 0)
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred:increase1d
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome=~"contained|resolved|transferred"}[1d]))
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred_per_chats_outcome_engaged:ratio1d
        expr: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred:increase1d / (job_bot_channel:bot_chats_outcome_engaged:increase1d > 0)
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred:increase7d
        expr: sum_over_time(job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred:increase1h[7d:1h])
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred_per_chats_outcome_engaged:ratio7d
        expr: job_bot_channel:bot_chats_outcome_contained_or_resolved_or_transferred:increase7d / (job_bot_channel:bot_chats_outcome_engaged:increase7d > 0)
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved:increase1d
        expr: sum by (job, bot, channel) (increase(bot_chats_outcome_total{outcome=~"contained|resolved"}[1d]))
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_per_chats_outcome_engaged:ratio1d
        expr: job_bot_channel:bot_chats_outcome_contained_or_resolved:increase1d / (job_bot_channel:bot_chats_outcome_engaged:increase1d > 0)
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved:increase7d
        expr: sum_over_time(job_bot_channel:bot_chats_outcome_contained_or_resolved:increase1h[7d:1h])
      - record: job_bot_channel:bot_chats_outcome_contained_or_resolved_per_chats_outcome_engaged:ratio7d
        expr: job_bot_channel:bot_chats_outcome_contained_or_resolved:increase7d / (job_bot_channel:bot_chats_outcome_engaged:increase7d > 0)
  - name: bot-messages.rules
    interval: 1m
    rules:
      # User messages.
      - record: job_bot_channel:bot_messages_user:increase5m
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[5m]))
      - record: job_bot_channel:bot_messages_user:increase1h
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[1h]))
      - record: job_bot_channel:bot_messages_user:increase6h
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[6h]))
      - record: job_bot_channel:bot_messages_bot:increase5m
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="bot"}[5m]))
      # Human agent messages.
      - record: job_bot_channel:bot_messages_operator:increase5m
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="operator"}[5m]))
      - record: job_bot_channel:bot_messages_operator:increase1h
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="operator"}[1h]))
      - record: job_bot_channel:bot_messages_operator:increase6h
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="operator"}[6h]))
  - name: bot-messages.rules.slow
    interval: 2m
    rules:
      - record: job_bot_channel:bot_messages_user:increase1d
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="user"}[1d]))
      - record: job_bot_channel:bot_messages_user:increase7d
        expr: sum_over_time(job_bot_channel:bot_messages_user:increase1h[7d:1h])
      - record: job_bot_channel:bot_messages_operator:increase1d
        expr: sum by (job, bot, channel) (increase(bot_messages_total{sender="operator"}[1d]))
      - record: job_bot_channel:bot_messages_operator:increase7d
        expr: sum_over_time(job_bot_channel:bot_messages_operator:increase1h[7d:1h])
      # User messages per active user.
      - record: job_bot_channel:bot_messages_user_per_users_active:ratio1d
        expr: job_bot_channel:bot_messages_user:increase1d / (sum by (job, bot, channel) (bot_users_active{window="1d"}) > 0)
      - record: job_bot_channel:bot_messages_user_per_users_active:ratio7d
        expr: job_bot_channel:bot_messages_user:increase7d / (sum by (job, bot, channel) (bot_users_active{window="7d"}) > 0)
  - name: bot-engagement.rules
    interval: 1m
    rules:
      # Distinct active users, in the rolling window given by the `window` label.
      - record: job_bot_channel_window:bot_users_active:sum
        expr: sum by (job, bot, channel, window) (bot_users_active)
      # Returning users, in the rolling window given by the `window` label.
      - record: job_bot_channel_window:bot_users_cohort_returning:sum
        expr: sum by (job, bot, channel, window) (bot_users_cohort{cohort="returning"})
      # Fraction of active users who are returning users.
      - record: job_bot_channel_window:bot_users_cohort_returning_per_users_active:ratio
        expr: job_bot_channel_window:bot_users_cohort_returning:sum / (job_bot_channel_window:bot_users_active:sum > 0)
      # New users, in the rolling window given by the `window` label.
      - record: job_bot_channel_window:bot_users_cohort_new:sum
        expr: sum by (job, bot, channel, window) (bot_users_cohort{cohort="new"})
      # New user rate.
      - record: job_bot_channel_window:bot_users_cohort_new_per_users_active:ratio
        expr: job_bot_channel_window:bot_users_cohort_new:sum / (job_bot_channel_window:bot_users_active:sum > 0)
  - name: bot-feedback.rules
    interval: 1m
    rules:
      # Responses whose first feedback rating was negative.
      - record: job_bot_channel:bot_feedback_negative:increase1h
        expr: sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[1h]))
      - record: job_bot_channel:bot_feedback_negative:increase6h
        expr: sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[6h]))
      # Feedback ratings that users changed to negative.
      - record: job_bot_channel:bot_feedback_changes_to_negative:increase1h
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{to="negative"}[1h]))
      - record: job_bot_channel:bot_feedback_changes_to_negative:increase6h
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{to="negative"}[6h]))
      # Negative feedback ratings that users changed or withdrew.
      - record: job_bot_channel:bot_feedback_changes_from_negative:increase1h
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{from="negative"}[1h]))
      - record: job_bot_channel:bot_feedback_changes_from_negative:increase6h
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{from="negative"}[6h]))
      # Responses whose first feedback rating was positive.
      - record: job_bot_channel:bot_feedback_positive:increase1h
        expr: sum by (job, bot, channel) (increase(bot_feedback_total{rating="positive"}[1h]))
      - record: job_bot_channel:bot_feedback_positive:increase6h
        expr: sum by (job, bot, channel) (increase(bot_feedback_total{rating="positive"}[6h]))
      # Feedback ratings that users changed to positive.
      - record: job_bot_channel:bot_feedback_changes_to_positive:increase1h
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{to="positive"}[1h]))
      - record: job_bot_channel:bot_feedback_changes_to_positive:increase6h
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{to="positive"}[6h]))
      # Positive feedback ratings that users changed or withdrew.
      - record: job_bot_channel:bot_feedback_changes_from_positive:increase1h
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{from="positive"}[1h]))
      - record: job_bot_channel:bot_feedback_changes_from_positive:increase6h
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{from="positive"}[6h]))
  - name: bot-feedback.rules.2
    interval: 1m
    rules:
      # Negative feedback ratings, adjusted for ratings that users changed.
      - record: job_bot_channel:bot_feedback_standing_negative:increase1h
        expr: sum by (job, bot, channel) (delta(bot_feedback_ratings{rating="negative"}[1h]))
      # Positive and negative feedback ratings, adjusted for ratings that users changed.
      - record: job_bot_channel:bot_feedback_standing_rated:increase1h
        expr: sum by (job, bot, channel) (delta(bot_feedback_ratings{rating=~"positive|negative"}[1h]))
      # Negative feedback rate.
      - record: job_bot_channel:bot_feedback_standing_negative_per_feedback_standing_rated:ratio1h
        expr: job_bot_channel:bot_feedback_standing_negative:increase1h / (job_bot_channel:bot_feedback_standing_rated:increase1h > 0)
      - record: job_bot_channel:bot_feedback_standing_negative:increase6h
        expr: sum by (job, bot, channel) (delta(bot_feedback_ratings{rating="negative"}[6h]))
      - record: job_bot_channel:bot_feedback_standing_rated:increase6h
        expr: sum by (job, bot, channel) (delta(bot_feedback_ratings{rating=~"positive|negative"}[6h]))
      - record: job_bot_channel:bot_feedback_standing_negative_per_feedback_standing_rated:ratio6h
        expr: job_bot_channel:bot_feedback_standing_negative:increase6h / (job_bot_channel:bot_feedback_standing_rated:increase6h > 0)
      # Positive feedback ratings, adjusted for ratings that users changed.
      - record: job_bot_channel:bot_feedback_standing_positive:increase1h
        expr: sum by (job, bot, channel) (delta(bot_feedback_ratings{rating="positive"}[1h]))
      # Positive feedback rate.
      - record: job_bot_channel:bot_feedback_standing_positive_per_feedback_standing_rated:ratio1h
        expr: job_bot_channel:bot_feedback_standing_positive:increase1h / (job_bot_channel:bot_feedback_standing_rated:increase1h > 0)
      - record: job_bot_channel:bot_feedback_standing_positive:increase6h
        expr: sum by (job, bot, channel) (delta(bot_feedback_ratings{rating="positive"}[6h]))
      - record: job_bot_channel:bot_feedback_standing_positive_per_feedback_standing_rated:ratio6h
        expr: job_bot_channel:bot_feedback_standing_positive:increase6h / (job_bot_channel:bot_feedback_standing_rated:increase6h > 0)
  - name: bot-feedback.rules.slow
    interval: 2m
    rules:
      - record: job_bot_channel:bot_feedback_negative:increase1d
        expr: sum by (job, bot, channel) (increase(bot_feedback_total{rating="negative"}[1d]))
      - record: job_bot_channel:bot_feedback_negative:increase7d
        expr: sum_over_time(job_bot_channel:bot_feedback_negative:increase1h[7d:1h])
      - record: job_bot_channel:bot_feedback_changes_to_negative:increase1d
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{to="negative"}[1d]))
      - record: job_bot_channel:bot_feedback_changes_to_negative:increase7d
        expr: sum_over_time(job_bot_channel:bot_feedback_changes_to_negative:increase1h[7d:1h])
      - record: job_bot_channel:bot_feedback_changes_from_negative:increase1d
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{from="negative"}[1d]))
      - record: job_bot_channel:bot_feedback_changes_from_negative:increase7d
        expr: sum_over_time(job_bot_channel:bot_feedback_changes_from_negative:increase1h[7d:1h])
      - record: job_bot_channel:bot_feedback_positive:increase1d
        expr: sum by (job, bot, channel) (increase(bot_feedback_total{rating="positive"}[1d]))
      - record: job_bot_channel:bot_feedback_positive:increase7d
        expr: sum_over_time(job_bot_channel:bot_feedback_positive:increase1h[7d:1h])
      - record: job_bot_channel:bot_feedback_changes_to_positive:increase1d
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{to="positive"}[1d]))
      - record: job_bot_channel:bot_feedback_changes_to_positive:increase7d
        expr: sum_over_time(job_bot_channel:bot_feedback_changes_to_positive:increase1h[7d:1h])
      - record: job_bot_channel:bot_feedback_changes_from_positive:increase1d
        expr: sum by (job, bot, channel) (increase(bot_feedback_changes_total{from="positive"}[1d]))
      - record: job_bot_channel:bot_feedback_changes_from_positive:increase7d
        expr: sum_over_time(job_bot_channel:bot_feedback_changes_from_positive:increase1h[7d:1h])
  - name: bot-feedback.rules.slow.2
    interval: 2m
    rules:
      - record: job_bot_channel:bot_feedback_standing_negative:increase1d
        expr: sum by (job, bot, channel) (delta(bot_feedback_ratings{rating="negative"}[1d]))
      - record: job_bot_channel:bot_feedback_standing_rated:increase1d
        expr: sum by (job, bot, channel) (delta(bot_feedback_ratings{rating=~"positive|negative"}[1d]))
      - record: job_bot_channel:bot_feedback_standing_negative_per_feedback_standing_rated:ratio1d
        expr: job_bot_channel:bot_feedback_standing_negative:increase1d / (job_bot_channel:bot_feedback_standing_rated:increase1d > 0)
      - record: job_bot_channel:bot_feedback_standing_negative:increase7d
        expr: sum_over_time(job_bot_channel:bot_feedback_standing_negative:increase1h[7d:1h])
      - record: job_bot_channel:bot_feedback_standing_rated:increase7d
        expr: sum_over_time(job_bot_channel:bot_feedback_standing_rated:increase1h[7d:1h])
      - record: job_bot_channel:bot_feedback_standing_negative_per_feedback_standing_rated:ratio7d
        expr: job_bot_channel:bot_feedback_standing_negative:increase7d / (job_bot_channel:bot_feedback_standing_rated:increase7d > 0)
      - record: job_bot_channel:bot_feedback_standing_negative_per_feedback_standing_rated:ratio_lower1d
        expr: |-
          (
            job_bot_channel:bot_feedback_standing_negative:increase1d + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job_bot_channel:bot_feedback_standing_negative:increase1d
                * (1 - job_bot_channel:bot_feedback_standing_negative:increase1d / (job_bot_channel:bot_feedback_standing_rated:increase1d > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel:bot_feedback_standing_rated:increase1d + 3.8416)
      - record: job_bot_channel:bot_feedback_standing_positive:increase1d
        expr: sum by (job, bot, channel) (delta(bot_feedback_ratings{rating="positive"}[1d]))
      - record: job_bot_channel:bot_feedback_standing_positive_per_feedback_standing_rated:ratio1d
        expr: job_bot_channel:bot_feedback_standing_positive:increase1d / (job_bot_channel:bot_feedback_standing_rated:increase1d > 0)
      - record: job_bot_channel:bot_feedback_standing_positive:increase7d
        expr: sum_over_time(job_bot_channel:bot_feedback_standing_positive:increase1h[7d:1h])
      - record: job_bot_channel:bot_feedback_standing_positive_per_feedback_standing_rated:ratio7d
        expr: job_bot_channel:bot_feedback_standing_positive:increase7d / (job_bot_channel:bot_feedback_standing_rated:increase7d > 0)
  - name: bot-satisfaction.rules
    interval: 1m
    rules:
      # Chats with a CSAT rating.
      - record: job_bot_channel:bot_csat_score_count:increase1h
        expr: sum by (job, bot, channel) (increase(bot_csat_score_count[1h]))
      # Satisfaction surveys shown.
      - record: job_bot_channel:bot_csat_offered:increase1h
        expr: sum by (job, bot, channel) (increase(bot_csat_offered_total[1h]))
      # Survey response rate.
      - record: job_bot_channel:bot_csat_score_count_per_csat_offered:ratio1h
        expr: job_bot_channel:bot_csat_score_count:increase1h / (job_bot_channel:bot_csat_offered:increase1h > 0)
      - record: job_bot_channel:bot_csat_score_count:increase6h
        expr: sum by (job, bot, channel) (increase(bot_csat_score_count[6h]))
      - record: job_bot_channel:bot_csat_offered:increase6h
        expr: sum by (job, bot, channel) (increase(bot_csat_offered_total[6h]))
      - record: job_bot_channel:bot_csat_score_count_per_csat_offered:ratio6h
        expr: job_bot_channel:bot_csat_score_count:increase6h / (job_bot_channel:bot_csat_offered:increase6h > 0)
      # Sum of CSAT ratings, using the first rating in each chat.
      - record: job_bot_channel:bot_csat_score_sum:increase1h
        expr: sum by (job, bot, channel) (increase(bot_csat_score_sum[1h]))
      - record: job_bot_channel:bot_csat_score_sum:increase6h
        expr: sum by (job, bot, channel) (increase(bot_csat_score_sum[6h]))
      # CSAT ratings that users changed, by old and new rating.
      - record: job_bot_channel_from_to:bot_csat_changes:increase1h
        expr: sum by (job, bot, channel, from, to) (increase(bot_csat_changes_total[1h]))
      - record: job_bot_channel_from_to:bot_csat_changes:increase6h
        expr: sum by (job, bot, channel, from, to) (increase(bot_csat_changes_total[6h]))
      # Sum of CSAT ratings, adjusted for ratings that users changed.
      - record: job_bot_channel:bot_csat_score_standing_sum:increase1h
        expr: sum by (job, bot, channel) (delta(bot_csat_points[1h]))
      - record: job_bot_channel:bot_csat_score_standing_sum:increase6h
        expr: sum by (job, bot, channel) (delta(bot_csat_points[6h]))
      # Histogram buckets of the first CSAT rating in each chat.
      - record: job_bot_channel_le:bot_csat_score_bucket:increase1h
        expr: sum by (job, bot, channel, le) (increase(bot_csat_score_bucket[1h]))
      # CSAT rating, from 1 to 5.
      - record: job_bot_channel:bot_csat_score:mean1h
        expr: job_bot_channel:bot_csat_score_standing_sum:increase1h / (job_bot_channel:bot_csat_score_count:increase1h > 0)
      # Satisfaction rate (the fraction of CSAT ratings that are 4 or 5).
      - record: job_bot_channel:bot_csat_score_top_two:ratio1h
        expr: sum by (job, bot, channel) (delta(bot_csat_votes{score=~"4|5"}[1h])) / (job_bot_channel:bot_csat_score_count:increase1h > 0)
      - record: job_bot_channel_le:bot_csat_score_bucket:increase6h
        expr: sum by (job, bot, channel, le) (increase(bot_csat_score_bucket[6h]))
      - record: job_bot_channel:bot_csat_score:mean6h
        expr: job_bot_channel:bot_csat_score_standing_sum:increase6h / (job_bot_channel:bot_csat_score_count:increase6h > 0)
      - record: job_bot_channel:bot_csat_score_top_two:ratio6h
        expr: sum by (job, bot, channel) (delta(bot_csat_votes{score=~"4|5"}[6h])) / (job_bot_channel:bot_csat_score_count:increase6h > 0)
  - name: bot-satisfaction.rules.slow
    interval: 2m
    rules:
      - record: job_bot_channel:bot_csat_score_count:increase1d
        expr: sum by (job, bot, channel) (increase(bot_csat_score_count[1d]))
      - record: job_bot_channel:bot_csat_offered:increase1d
        expr: sum by (job, bot, channel) (increase(bot_csat_offered_total[1d]))
      - record: job_bot_channel:bot_csat_score_count_per_csat_offered:ratio1d
        expr: job_bot_channel:bot_csat_score_count:increase1d / (job_bot_channel:bot_csat_offered:increase1d > 0)
      - record: job_bot_channel:bot_csat_score_count:increase7d
        expr: sum_over_time(job_bot_channel:bot_csat_score_count:increase1h[7d:1h])
      - record: job_bot_channel:bot_csat_offered:increase7d
        expr: sum_over_time(job_bot_channel:bot_csat_offered:increase1h[7d:1h])
      - record: job_bot_channel:bot_csat_score_count_per_csat_offered:ratio7d
        expr: job_bot_channel:bot_csat_score_count:increase7d / (job_bot_channel:bot_csat_offered:increase7d > 0)
      - record: job_bot_channel:bot_csat_score_sum:increase1d
        expr: sum by (job, bot, channel) (increase(bot_csat_score_sum[1d]))
      - record: job_bot_channel:bot_csat_score_sum:increase7d
        expr: sum_over_time(job_bot_channel:bot_csat_score_sum:increase1h[7d:1h])
      - record: job_bot_channel_from_to:bot_csat_changes:increase1d
        expr: sum by (job, bot, channel, from, to) (increase(bot_csat_changes_total[1d]))
      - record: job_bot_channel_from_to:bot_csat_changes:increase7d
        expr: sum_over_time(job_bot_channel_from_to:bot_csat_changes:increase1h[7d:1h])
      - record: job_bot_channel:bot_csat_score_standing_sum:increase1d
        expr: sum by (job, bot, channel) (delta(bot_csat_points[1d]))
      - record: job_bot_channel:bot_csat_score_standing_sum:increase7d
        expr: sum_over_time(job_bot_channel:bot_csat_score_standing_sum:increase1h[7d:1h])
      - record: job_bot_channel_le:bot_csat_score_bucket:increase1d
        expr: sum by (job, bot, channel, le) (increase(bot_csat_score_bucket[1d]))
      - record: job_bot_channel:bot_csat_score:mean1d
        expr: job_bot_channel:bot_csat_score_standing_sum:increase1d / (job_bot_channel:bot_csat_score_count:increase1d > 0)
      - record: job_bot_channel:bot_csat_score_top_two:ratio1d
        expr: sum by (job, bot, channel) (delta(bot_csat_votes{score=~"4|5"}[1d])) / (job_bot_channel:bot_csat_score_count:increase1d > 0)
      - record: job_bot_channel_le:bot_csat_score_bucket:increase7d
        expr: sum_over_time(job_bot_channel_le:bot_csat_score_bucket:increase1h[7d:1h])
      - record: job_bot_channel:bot_csat_score:mean7d
        expr: job_bot_channel:bot_csat_score_standing_sum:increase7d / (job_bot_channel:bot_csat_score_count:increase7d > 0)
      - record: job_bot_channel:bot_csat_score_top_two:ratio7d
        expr: sum by (job, bot, channel) (delta(bot_csat_votes{score=~"4|5"}[7d])) / (job_bot_channel:bot_csat_score_count:increase7d > 0)
      - record: job_bot_channel:bot_csat_score:variance7d
        expr: |-
          clamp_min(
            (
              1^2 * sum by (job, bot, channel) (delta(bot_csat_votes{score="1"}[7d]))
              + 2^2 * sum by (job, bot, channel) (delta(bot_csat_votes{score="2"}[7d]))
              + 3^2 * sum by (job, bot, channel) (delta(bot_csat_votes{score="3"}[7d]))
              + 4^2 * sum by (job, bot, channel) (delta(bot_csat_votes{score="4"}[7d]))
              + 5^2 * sum by (job, bot, channel) (delta(bot_csat_votes{score="5"}[7d]))
            ) / (job_bot_channel:bot_csat_score_count:increase7d > 0) - job_bot_channel:bot_csat_score:mean7d^2, 0
          )
      - record: job_bot_channel:bot_csat_score:mean_upper7d
        expr: job_bot_channel:bot_csat_score:mean7d + 1.96 * sqrt(job_bot_channel:bot_csat_score:variance7d / (job_bot_channel:bot_csat_score_count:increase7d - 1 > 0))
  - name: bot-satisfaction.rules.slow.2
    interval: 2m
    rules:
      - record: job_bot_channel:bot_csat_score:mean_before2x7d
        expr: |-
          (job_bot_channel:bot_csat_score_standing_sum:increase7d offset 7d + job_bot_channel:bot_csat_score_standing_sum:increase7d offset 14d)
          / (job_bot_channel:bot_csat_score_count:increase7d offset 7d + job_bot_channel:bot_csat_score_count:increase7d offset 14d > 0)
          or job_bot_channel:bot_csat_score:mean7d offset 7d
      - record: job_bot_channel:bot_csat_score_count_per_csat_offered:ratio_upper1d
        expr: |-
          (
            job_bot_channel:bot_csat_score_count:increase1d + 1.9208
            + 1.96 * sqrt(
              clamp_min(
                job_bot_channel:bot_csat_score_count:increase1d
                * (1 - job_bot_channel:bot_csat_score_count:increase1d / (job_bot_channel:bot_csat_offered:increase1d > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel:bot_csat_offered:increase1d + 3.8416)
  - name: bot-llm.rules
    interval: 1m
    rules:
      # LLM calls.
      - record: job_bot_channel:bot_llm_calls:increase15m
        expr: sum by (job, bot, channel) (increase(bot_llm_calls_total[15m]))
      # Failed LLM calls.
      - record: job_bot_channel:bot_llm_calls_failed:increase15m
        expr: sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[15m])) or 0 * job_bot_channel:bot_llm_calls:increase15m
      # LLM error rate.
      - record: job_bot_channel:bot_llm_calls_failed_per_llm_calls:ratio15m
        expr: job_bot_channel:bot_llm_calls_failed:increase15m / (job_bot_channel:bot_llm_calls:increase15m > 0)
      - record: job_bot_channel:bot_llm_calls:increase1h
        expr: sum by (job, bot, channel) (increase(bot_llm_calls_total[1h]))
      - record: job_bot_channel:bot_llm_calls_failed:increase1h
        expr: sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[1h])) or 0 * job_bot_channel:bot_llm_calls:increase1h
      - record: job_bot_channel:bot_llm_calls_failed_per_llm_calls:ratio1h
        expr: job_bot_channel:bot_llm_calls_failed:increase1h / (job_bot_channel:bot_llm_calls:increase1h > 0)
      - record: job_bot_channel:bot_llm_calls:increase6h
        expr: sum by (job, bot, channel) (increase(bot_llm_calls_total[6h]))
      - record: job_bot_channel:bot_llm_calls_failed:increase6h
        expr: sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[6h])) or 0 * job_bot_channel:bot_llm_calls:increase6h
      - record: job_bot_channel:bot_llm_calls_failed_per_llm_calls:ratio6h
        expr: job_bot_channel:bot_llm_calls_failed:increase6h / (job_bot_channel:bot_llm_calls:increase6h > 0)
      - record: job_bot_channel:bot_llm_calls_failed_per_llm_calls:ratio_lower15m
        expr: |-
          (
            job_bot_channel:bot_llm_calls_failed:increase15m + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job_bot_channel:bot_llm_calls_failed:increase15m
                * (1 - job_bot_channel:bot_llm_calls_failed:increase15m / (job_bot_channel:bot_llm_calls:increase15m > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel:bot_llm_calls:increase15m + 3.8416)
      - record: job_bot_channel:bot_llm_calls_failed_per_llm_calls:ratio_lower6h
        expr: |-
          (
            job_bot_channel:bot_llm_calls_failed:increase6h + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job_bot_channel:bot_llm_calls_failed:increase6h
                * (1 - job_bot_channel:bot_llm_calls_failed:increase6h / (job_bot_channel:bot_llm_calls:increase6h > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel:bot_llm_calls:increase6h + 3.8416)
      # LLM cost, in the currency given by the `currency` label.
      - record: job_bot_channel_currency:bot_llm_cost:increase1h
        expr: sum by (job, bot, channel, currency) (increase(bot_llm_cost_total[1h]))
      - record: job_bot_channel_currency:bot_llm_cost:increase6h
        expr: sum by (job, bot, channel, currency) (increase(bot_llm_cost_total[6h]))
      # LLM calls with a known duration.
      - record: job_bot_channel:bot_llm_duration_seconds_count:increase1h
        expr: sum by (job, bot, channel) (increase(bot_llm_duration_seconds_count[1h]))
      # Histogram buckets of the LLM call duration.
      - record: job_bot_channel_le:bot_llm_duration_seconds_bucket:increase1h
        expr: sum by (job, bot, channel, le) (increase(bot_llm_duration_seconds_bucket[1h]))
      # LLM call duration, in seconds.
      - record: job_bot_channel:bot_llm_duration_seconds:p95_1h
        expr: histogram_quantile(0.95, job_bot_channel_le:bot_llm_duration_seconds_bucket:increase1h)
  - name: bot-llm.rules.slow
    interval: 2m
    rules:
      - record: job_bot_channel:bot_llm_calls:increase1d
        expr: sum by (job, bot, channel) (increase(bot_llm_calls_total[1d]))
      - record: job_bot_channel:bot_llm_calls_failed:increase1d
        expr: sum by (job, bot, channel) (increase(bot_llm_calls_total{error!=""}[1d])) or 0 * job_bot_channel:bot_llm_calls:increase1d
      - record: job_bot_channel:bot_llm_calls_failed_per_llm_calls:ratio1d
        expr: job_bot_channel:bot_llm_calls_failed:increase1d / (job_bot_channel:bot_llm_calls:increase1d > 0)
      - record: job_bot_channel:bot_llm_calls_failed:increase7d
        expr: sum_over_time(job_bot_channel:bot_llm_calls_failed:increase1h[7d:1h])
      - record: job_bot_channel:bot_llm_calls:increase7d
        expr: sum_over_time(job_bot_channel:bot_llm_calls:increase1h[7d:1h])
      - record: job_bot_channel:bot_llm_calls_failed_per_llm_calls:ratio7d
        expr: job_bot_channel:bot_llm_calls_failed:increase7d / (job_bot_channel:bot_llm_calls:increase7d > 0)
      - record: job_bot_channel_currency:bot_llm_cost:increase1d
        expr: sum by (job, bot, channel, currency) (increase(bot_llm_cost_total[1d]))
      - record: job_bot_channel_currency:bot_llm_cost:increase7d
        expr: sum_over_time(job_bot_channel_currency:bot_llm_cost:increase1h[7d:1h])
      - record: job_bot_channel_currency:bot_llm_cost:usual2x1d
        expr: |-
          (job_bot_channel_currency:bot_llm_cost:increase1d offset 7d + job_bot_channel_currency:bot_llm_cost:increase1d offset 14d) / 2
          or job_bot_channel_currency:bot_llm_cost:increase1d offset 7d
  - name: bot-tools.rules
    interval: 1m
    rules:
      # Tool calls.
      - record: job_bot_channel:bot_tool_calls:increase1h
        expr: sum by (job, bot, channel) (increase(bot_tool_calls_total[1h]))
      # Failed tool calls.
      - record: job_bot_channel:bot_tool_calls_failed:increase1h
        expr: sum by (job, bot, channel) (increase(bot_tool_calls_total{error!=""}[1h])) or 0 * job_bot_channel:bot_tool_calls:increase1h
      # Tool error rate.
      - record: job_bot_channel:bot_tool_calls_failed_per_tool_calls:ratio1h
        expr: job_bot_channel:bot_tool_calls_failed:increase1h / (job_bot_channel:bot_tool_calls:increase1h > 0)
      - record: job_bot_channel:bot_tool_calls:increase6h
        expr: sum by (job, bot, channel) (increase(bot_tool_calls_total[6h]))
      - record: job_bot_channel:bot_tool_calls_failed:increase6h
        expr: sum by (job, bot, channel) (increase(bot_tool_calls_total{error!=""}[6h])) or 0 * job_bot_channel:bot_tool_calls:increase6h
      - record: job_bot_channel:bot_tool_calls_failed_per_tool_calls:ratio6h
        expr: job_bot_channel:bot_tool_calls_failed:increase6h / (job_bot_channel:bot_tool_calls:increase6h > 0)
      - record: job_bot_channel_tool:bot_tool_calls:increase1h
        expr: sum by (job, bot, channel, tool) (increase(bot_tool_calls_total[1h]))
      - record: job_bot_channel_tool:bot_tool_calls_failed:increase1h
        expr: sum by (job, bot, channel, tool) (increase(bot_tool_calls_total{error!=""}[1h])) or 0 * job_bot_channel_tool:bot_tool_calls:increase1h
      - record: job_bot_channel_tool:bot_tool_calls_failed_per_tool_calls:ratio1h
        expr: job_bot_channel_tool:bot_tool_calls_failed:increase1h / (job_bot_channel_tool:bot_tool_calls:increase1h > 0)
      - record: job_bot_channel_tool:bot_tool_calls_failed_per_tool_calls:ratio_lower1h
        expr: |-
          (
            job_bot_channel_tool:bot_tool_calls_failed:increase1h + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job_bot_channel_tool:bot_tool_calls_failed:increase1h
                * (1 - job_bot_channel_tool:bot_tool_calls_failed:increase1h / (job_bot_channel_tool:bot_tool_calls:increase1h > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel_tool:bot_tool_calls:increase1h + 3.8416)
  - name: bot-tools.rules.slow
    interval: 2m
    rules:
      - record: job_bot_channel:bot_tool_calls:increase1d
        expr: sum by (job, bot, channel) (increase(bot_tool_calls_total[1d]))
      - record: job_bot_channel:bot_tool_calls_failed:increase1d
        expr: sum by (job, bot, channel) (increase(bot_tool_calls_total{error!=""}[1d])) or 0 * job_bot_channel:bot_tool_calls:increase1d
      - record: job_bot_channel:bot_tool_calls_failed_per_tool_calls:ratio1d
        expr: job_bot_channel:bot_tool_calls_failed:increase1d / (job_bot_channel:bot_tool_calls:increase1d > 0)
      - record: job_bot_channel:bot_tool_calls_failed:increase7d
        expr: sum_over_time(job_bot_channel:bot_tool_calls_failed:increase1h[7d:1h])
      - record: job_bot_channel:bot_tool_calls:increase7d
        expr: sum_over_time(job_bot_channel:bot_tool_calls:increase1h[7d:1h])
      - record: job_bot_channel:bot_tool_calls_failed_per_tool_calls:ratio7d
        expr: job_bot_channel:bot_tool_calls_failed:increase7d / (job_bot_channel:bot_tool_calls:increase7d > 0)
  - name: bot-quality.rules
    interval: 1m
    rules:
      # Guardrail checks.
      - record: job_bot_channel:bot_guardrail_checks:increase1h
        expr: sum by (job, bot, channel) (increase(bot_guardrail_checks_total[1h]))
      # Guardrail checks that blocked a message.
      - record: job_bot_channel:bot_guardrail_checks_blocked:increase1h
        expr: sum by (job, bot, channel) (increase(bot_guardrail_checks_total{result="blocked"}[1h])) or 0 * job_bot_channel:bot_guardrail_checks:increase1h
      # Guardrail block rate.
      - record: job_bot_channel:bot_guardrail_checks_blocked_per_guardrail_checks:ratio1h
        expr: job_bot_channel:bot_guardrail_checks_blocked:increase1h / (job_bot_channel:bot_guardrail_checks:increase1h > 0)
      - record: job_bot_channel:bot_guardrail_checks:increase6h
        expr: sum by (job, bot, channel) (increase(bot_guardrail_checks_total[6h]))
      - record: job_bot_channel:bot_guardrail_checks_blocked:increase6h
        expr: sum by (job, bot, channel) (increase(bot_guardrail_checks_total{result="blocked"}[6h])) or 0 * job_bot_channel:bot_guardrail_checks:increase6h
      - record: job_bot_channel:bot_guardrail_checks_blocked_per_guardrail_checks:ratio6h
        expr: job_bot_channel:bot_guardrail_checks_blocked:increase6h / (job_bot_channel:bot_guardrail_checks:increase6h > 0)
      - record: job_bot_channel:bot_guardrail_checks_blocked_per_guardrail_checks:ratio_lower1h
        expr: |-
          (
            job_bot_channel:bot_guardrail_checks_blocked:increase1h + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job_bot_channel:bot_guardrail_checks_blocked:increase1h
                * (1 - job_bot_channel:bot_guardrail_checks_blocked:increase1h / (job_bot_channel:bot_guardrail_checks:increase1h > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel:bot_guardrail_checks:increase1h + 3.8416)
      # Sum of evaluation scores.
      - record: job_bot_channel_evaluator:bot_evaluation_score_sum:increase1h
        expr: sum by (job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[1h]))
      # Evaluations with a score.
      - record: job_bot_channel_evaluator:bot_evaluation_score_count:increase1h
        expr: sum by (job, bot, channel, evaluator) (increase(bot_evaluation_score_count[1h]))
      # Evaluation score, from 0 to 1.
      - record: job_bot_channel_evaluator:bot_evaluation_score:mean1h
        expr: job_bot_channel_evaluator:bot_evaluation_score_sum:increase1h / (job_bot_channel_evaluator:bot_evaluation_score_count:increase1h > 0)
      - record: job_bot_channel_evaluator:bot_evaluation_score_sum:increase6h
        expr: sum by (job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[6h]))
      - record: job_bot_channel_evaluator:bot_evaluation_score_count:increase6h
        expr: sum by (job, bot, channel, evaluator) (increase(bot_evaluation_score_count[6h]))
      - record: job_bot_channel_evaluator:bot_evaluation_score:mean6h
        expr: job_bot_channel_evaluator:bot_evaluation_score_sum:increase6h / (job_bot_channel_evaluator:bot_evaluation_score_count:increase6h > 0)
  - name: bot-quality.rules.slow
    interval: 2m
    rules:
      - record: job_bot_channel:bot_guardrail_checks:increase1d
        expr: sum by (job, bot, channel) (increase(bot_guardrail_checks_total[1d]))
      - record: job_bot_channel:bot_guardrail_checks_blocked:increase1d
        expr: sum by (job, bot, channel) (increase(bot_guardrail_checks_total{result="blocked"}[1d])) or 0 * job_bot_channel:bot_guardrail_checks:increase1d
      - record: job_bot_channel:bot_guardrail_checks_blocked_per_guardrail_checks:ratio1d
        expr: job_bot_channel:bot_guardrail_checks_blocked:increase1d / (job_bot_channel:bot_guardrail_checks:increase1d > 0)
      - record: job_bot_channel:bot_guardrail_checks_blocked:increase7d
        expr: sum_over_time(job_bot_channel:bot_guardrail_checks_blocked:increase1h[7d:1h])
      - record: job_bot_channel:bot_guardrail_checks:increase7d
        expr: sum_over_time(job_bot_channel:bot_guardrail_checks:increase1h[7d:1h])
      - record: job_bot_channel:bot_guardrail_checks_blocked_per_guardrail_checks:ratio7d
        expr: job_bot_channel:bot_guardrail_checks_blocked:increase7d / (job_bot_channel:bot_guardrail_checks:increase7d > 0)
      - record: job_bot_channel_evaluator:bot_evaluation_score_sum:increase1d
        expr: sum by (job, bot, channel, evaluator) (increase(bot_evaluation_score_sum[1d]))
      - record: job_bot_channel_evaluator:bot_evaluation_score_count:increase1d
        expr: sum by (job, bot, channel, evaluator) (increase(bot_evaluation_score_count[1d]))
      - record: job_bot_channel_evaluator:bot_evaluation_score:mean1d
        expr: job_bot_channel_evaluator:bot_evaluation_score_sum:increase1d / (job_bot_channel_evaluator:bot_evaluation_score_count:increase1d > 0)
      - record: job_bot_channel_evaluator:bot_evaluation_score_sum:increase7d
        expr: sum_over_time(job_bot_channel_evaluator:bot_evaluation_score_sum:increase1h[7d:1h])
      - record: job_bot_channel_evaluator:bot_evaluation_score_count:increase7d
        expr: sum_over_time(job_bot_channel_evaluator:bot_evaluation_score_count:increase1h[7d:1h])
      - record: job_bot_channel_evaluator:bot_evaluation_score:mean7d
        expr: job_bot_channel_evaluator:bot_evaluation_score_sum:increase7d / (job_bot_channel_evaluator:bot_evaluation_score_count:increase7d > 0)
      - record: job_bot_channel_evaluator:bot_evaluation_score:mean_upper1d
        expr: |-
          (
            job_bot_channel_evaluator:bot_evaluation_score_sum:increase1d + 1.9208
            + 1.96 * sqrt(
              clamp_min(
                job_bot_channel_evaluator:bot_evaluation_score_sum:increase1d
                * (1 - job_bot_channel_evaluator:bot_evaluation_score_sum:increase1d / (job_bot_channel_evaluator:bot_evaluation_score_count:increase1d > 0)), 0
              ) + 0.9604
            )
          ) / (job_bot_channel_evaluator:bot_evaluation_score_count:increase1d + 3.8416)
  - name: bot-stream.rules
    interval: 1m
    rules:
      # Events counted.
      - record: job:bot_events:increase5m
        expr: sum by (job) (increase(bot_events_total[5m]))
      - record: job:bot_events:increase1h
        expr: sum by (job) (increase(bot_events_total[1h]))
      - record: job:bot_events:increase6h
        expr: sum by (job) (increase(bot_events_total[6h]))
      # Rejected messages.
      - record: job:bot_events_rejected:increase5m
        expr: sum by (job) (increase(bot_events_rejected_total[5m]))
      - record: job:bot_events_rejected:increase1h
        expr: sum by (job) (increase(bot_events_rejected_total[1h]))
      - record: job:bot_events_rejected:increase6h
        expr: sum by (job) (increase(bot_events_rejected_total[6h]))
      # Counted events plus rejected messages.
      - record: job:bot_events_judged:increase1h
        expr: sum by (job) (increase(bot_events_total[1h])) + sum by (job) (increase(bot_events_rejected_total[1h]))
      # Rejection rate.
      - record: job:bot_events_rejected_per_events_judged:ratio1h
        expr: job:bot_events_rejected:increase1h / (job:bot_events_judged:increase1h > 0)
      - record: job:bot_events_judged:increase6h
        expr: sum by (job) (increase(bot_events_total[6h])) + sum by (job) (increase(bot_events_rejected_total[6h]))
      - record: job:bot_events_rejected_per_events_judged:ratio6h
        expr: job:bot_events_rejected:increase6h / (job:bot_events_judged:increase6h > 0)
      - record: job:bot_events_rejected_per_events_judged:ratio_lower1h
        expr: |-
          (
            job:bot_events_rejected:increase1h + 1.9208
            - 1.96 * sqrt(
              clamp_min(
                job:bot_events_rejected:increase1h
                * (1 - job:bot_events_rejected:increase1h / (job:bot_events_judged:increase1h > 0)), 0
              ) + 0.9604
            )
          ) / (job:bot_events_judged:increase1h + 3.8416)
      # Events with a measured delay.
      - record: job_bot_channel:bot_event_delay_seconds_count:increase15m
        expr: sum by (job, bot, channel) (increase(bot_event_delay_seconds_count[15m]))
      # Histogram buckets of the event delay.
      - record: job_bot_channel_le:bot_event_delay_seconds_bucket:increase15m
        expr: sum by (job, bot, channel, le) (increase(bot_event_delay_seconds_bucket[15m]))
      # Delay between an event and its arrival in the stream, in seconds.
      - record: job_bot_channel:bot_event_delay_seconds:p90_15m
        expr: histogram_quantile(0.9, job_bot_channel_le:bot_event_delay_seconds_bucket:increase15m)
      # Messages that the stream deleted before the exporter read them.
      - record: job:bot_events_lost:increase1h
        expr: sum by (job) (increase(bot_events_lost_total[1h]))
  - name: bot-stream.rules.slow
    interval: 2m
    rules:
      - record: job:bot_events:increase1d
        expr: sum by (job) (increase(bot_events_total[1d]))
      - record: job:bot_events:increase7d
        expr: sum_over_time(job:bot_events:increase1h[7d:1h])
      - record: job:bot_events_rejected:increase1d
        expr: sum by (job) (increase(bot_events_rejected_total[1d]))
      - record: job:bot_events_rejected:increase7d
        expr: sum_over_time(job:bot_events_rejected:increase1h[7d:1h])
      - record: job:bot_events_judged:increase1d
        expr: sum by (job) (increase(bot_events_total[1d])) + sum by (job) (increase(bot_events_rejected_total[1d]))
      - record: job:bot_events_rejected_per_events_judged:ratio1d
        expr: job:bot_events_rejected:increase1d / (job:bot_events_judged:increase1d > 0)
      - record: job:bot_events_judged:increase7d
        expr: sum_over_time(job:bot_events_judged:increase1h[7d:1h])
      - record: job:bot_events_rejected_per_events_judged:ratio7d
        expr: job:bot_events_rejected:increase7d / (job:bot_events_judged:increase7d > 0)
      # Metric updates that were counted as `__other__` because of a cardinality limit.
      - record: job_metric_label:bot_label_overflow:increase1d
        expr: sum by (job, metric, label) (increase(bot_label_overflow_total[1d]))
